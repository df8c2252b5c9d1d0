/** docs/design/mysql-facts.md: a start of mysqld reads its relay logs and drops what it takes for unfinished. */
import assert from 'node:assert/strict';
import { cp, readdir, rename, stat, truncate } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { formatGtidSet, unionGtids } from '@radondb/api';
import type { RowDataPacket } from 'mysql2/promise';
import {
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf } from '../../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const ROWS = 100;

describe('a start with relay logs that nobody has applied', { skip }, () => {
  let sandbox: MysqldSandbox;
  let source: SandboxMember;
  let replica: SandboxMember;

  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    [source, replica] = (await Promise.all(['a', 'b'].map(sandbox.running))) as [
      SandboxMember,
      SandboxMember,
    ];
    await replica.server.sql.follow(source.source, { acknowledge: false });
    const there = await adminOf(sandbox, replica);
    await there.query('STOP REPLICA');
    await write();
    await source.server.kill();
    await source.server.start(NEVER);
    await write();
    there.destroy();
    await receive();
  });
  after(async () => await sandbox?.close());

  /** As a primary that nobody need acknowledge. */
  async function write(): Promise<void> {
    await source.server.sql.configureSource(0);
    await source.server.sql.allowWrites();
    await source.server.sql.open();
    const admin = await adminOf(sandbox, source);
    await admin.query('CREATE DATABASE IF NOT EXISTS shop');
    await admin.query('CREATE TABLE IF NOT EXISTS shop.t (id INT AUTO_INCREMENT PRIMARY KEY)');
    for (let row = 0; row < ROWS; row += 1) await admin.query('INSERT INTO shop.t VALUES ()');
    admin.destroy();
  }

  async function xidsOf(binlog: string): Promise<readonly string[]> {
    const admin = await adminOf(sandbox, source);
    const [events] = await admin.query<RowDataPacket[]>(`SHOW BINLOG EVENTS IN '${binlog}'`);
    admin.destroy();
    return events.filter((e) => e.Event_type === 'Xid').map((e) => String(e.Info));
  }

  /** Everything that the source has, and nothing of it is applied. */
  async function receive(): Promise<string> {
    const { user, password } = source.source;
    const there = await adminOf(sandbox, replica);
    await there.query('START REPLICA IO_THREAD USER=? PASSWORD=?', [user, password]);
    there.destroy();
    const all = formatGtidSet((await source.server.sql.content()).executed);
    await eventually('received', async () => (await held()) === all);
    return all;
  }

  async function held(): Promise<string> {
    const { executed, retrieved } = await replica.server.sql.content();
    return formatGtidSet(unionGtids(executed, retrieved));
  }

  it('keeps every whole transaction, also when two runs of the source gave the same XIDs', async () => {
    const [first, second] = [await xidsOf('binlog.000001'), await xidsOf('binlog.000002')];
    assert.ok(
      first.some((xid) => second.includes(xid)),
      'the runs have no XID in common',
    );
    const all = await held();
    await replica.server.kill();
    await replica.server.start(NEVER);
    assert.equal(await held(), all);
  });

  it('finishes the change of an index that a kill interrupted, and our reading takes the same file', async () => {
    const all = await held();
    await replica.server.kill();
    const folder = join(replica.directory, 'mysql');
    // It deletes the old index, then renames.
    for (const index of ['binlog.index', 'relay-log.index'])
      await rename(join(folder, index), join(folder, `${index}_crash_safe`));
    const { binlog, relayLog } = await replica.server.scan();
    assert.equal(formatGtidSet(unionGtids(binlog, relayLog)), all);
    await replica.server.start(NEVER);
    assert.equal(await held(), all);
    assert.ok((await readdir(folder)).includes('relay-log.index'));
  });

  // A file that was begun for its size, or by FLUSH LOGS, does not begin with an event of the source's own: some versions took what follows for unfinished.
  for (const [what, first] of [
    ['XA', ["XA START 'a'", 'INSERT INTO shop.t VALUES ()', "XA END 'a'", "XA PREPARE 'a'"]],
    ['another engine', ['INSERT INTO shop.m VALUES (1)']],
  ] as const) {
    it(`keeps a file that begins with a transaction of ${what}`, async () => {
      await receive();
      const [here, there] = [await adminOf(sandbox, source), await adminOf(sandbox, replica)];
      await here.query('CREATE TABLE IF NOT EXISTS shop.m (id INT) ENGINE=MEMORY');
      await receive();
      await there.query('FLUSH LOCAL RELAY LOGS');
      for (const statement of first) await here.query(statement);
      await here.query('INSERT INTO shop.t VALUES ()');
      const all = await receive();
      here.destroy();
      there.destroy();
      await replica.server.kill();
      await replica.server.start(NEVER);
      assert.equal(await held(), all);
    });
  }

  it('drops the last one when its end is missing, and nothing before it', async () => {
    const all = await held();
    await replica.server.kill();
    await cutLastTransaction();
    const { relayLog } = await replica.server.scan();
    await replica.server.start(NEVER);
    assert.equal(await held(), withoutLast(all));
    assert.equal(relayLog.toString(), withoutLast(all), 'our reading of the files says the same');
  });

  it('says so when it has less than its files had: here because it has forgotten that it was a replica', async () => {
    await receive();
    const folder = join(replica.directory, 'mysql');
    const kept = join(replica.directory, 'kept');
    const there = await adminOf(sandbox, replica);
    await there.query('STOP REPLICA');
    const isRelayed = (name: string): boolean => name.startsWith('relay-log.');
    await cp(folder, kept, {
      recursive: true,
      filter: (path) => path === folder || isRelayed(basename(path)),
    });
    await there.query('RESET REPLICA ALL');
    there.destroy();
    await replica.server.kill();
    await cp(kept, folder, { recursive: true });
    const gone: string[] = [];
    await replica.server.start(NEVER, {
      onLoss: async (set) => void gone.push(formatGtidSet(set)),
      onUnsound: async (why) => assert.fail(why),
    });
    assert.equal(gone.length, 1);
  });

  async function cutLastTransaction(): Promise<void> {
    const folder = join(replica.directory, 'mysql');
    const names = (await readdir(folder)).filter((name) => /^relay-log\.\d+$/u.test(name)).sort();
    // Whatever was begun since holds no transaction.
    for (const name of names.reverse()) {
      const file = join(folder, name);
      const { size } = await stat(file);
      if (size > 700) return await truncate(file, size - 10);
    }
    assert.fail('no relay log with a transaction');
  }
});

/** `uuid:1-9` → `uuid:1-8` */
function withoutLast(set: string): string {
  const [, before = '', last] = /^(.*-)(\d+)$/u.exec(set) ?? [];
  return `${before}${Number(last) - 1}`;
}
