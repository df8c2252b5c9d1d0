/** RESET REPLICA deletes the relay logs in order, then their index, and then the applier's position. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { RELAY_LOG_INDEX, readLogIndex } from '@radondb/mysql/binlog';
import type { Connection } from 'mysql2/promise';
import { mysqldLayout } from '../../../agent/src/ha/mysqld/layout.ts';
import {
  DEADLINE_MS,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf } from '../../support/mysql/statement.ts';

const found = await findRealMysqld();

describe('a replica whose relay log files are missing', {
  skip: 'reason' in found && found.reason,
}, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  let admin: Connection;
  let data: string;
  const follow = () => replica.server.sql.follow(primary.source, { acknowledge: true });
  const insert = () => admin.query('INSERT INTO shop.t VALUES ()');
  const catchUp = async () => {
    await insert();
    const { executed } = await primary.server.sql.content();
    assert.ok(
      await replica.server.sql.waitExecuted(executed, { deadlineMs: DEADLINE_MS, signal: NEVER }),
    );
  };
  const restartWithout = async (choose) => {
    await replica.server.kill();
    const files = await readLogIndex(data, RELAY_LOG_INDEX);
    for (const file of choose(files)) await rm(file);
    let isLossReported = false;
    await replica.server.start(NEVER, {
      onLoss: async () => {
        isLossReported = true;
      },
      onUnsound: assert.fail,
    });
    return { files, isLossReported };
  };
  before(async () => {
    sandbox = await openMysqldSandbox(found.installation);
    [primary, replica] = await sandbox.cluster(['a', 'b']);
    data = mysqldLayout(replica.config.directory).data;
    admin = await adminOf(sandbox, primary);
    await admin.query('CREATE TABLE shop.t (id SERIAL PRIMARY KEY)');
    await catchUp();
  });
  afterEach(async () => {
    await replica.server.sql.resetReplica();
    await follow();
    await catchUp();
  });
  after(async () => {
    admin?.destroy();
    await sandbox?.close();
  });

  for (const [what, choose] of Object.entries({
    'no file': () => [],
    'the first file': (files) => files.slice(0, 1),
    'every file': (files) => files,
    'every file and the index': (files) => [...files, join(data, RELAY_LOG_INDEX)],
  })) {
    it(`can be promoted and can replicate after a reset that deleted ${what}`, async () => {
      await replica.server.sql.execute('test', 'FLUSH RELAY LOGS');
      await catchUp();
      await replica.server.sql.stopReceiver(DEADLINE_MS);
      await replica.server.sql.stopApplier();
      const { isLossReported } = await restartWithout(choose);
      await replica.server.sql.startApplier();
      await follow();
      await catchUp();
      assert.equal(isLossReported, what !== 'no file');
    });
  }

  it('keeps the remaining files while they have unapplied transactions (I5)', async () => {
    await replica.server.sql.stopApplier();
    await insert();
    const { files, isLossReported } = await restartWithout((all) => all.slice(0, 1));
    assert.ok(isLossReported);
    await assert.rejects(follow(), { errno: 1872 });
    assert.ok(existsSync(files.at(-1)));
  });
});
