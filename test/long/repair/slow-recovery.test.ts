/** The limit of a start applies to the time without progress. Here it is 5 s instead of 10 minutes. */
import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import { type MysqldProcess, runServer } from '@radondb/mysql/server';
import { mysqldLayout } from '../../../agent/src/ha/mysqld/layout.ts';
import { startArgs } from '../../../agent/src/ha/mysqld/process/server-args.ts';
import {
  type InterposedSandbox,
  noInterposedSandbox,
  openInterposedSandbox,
} from '../../support/faults/interposed-sandbox.ts';

const LIMIT_MS = 5_000;

describe('crash recovery', { skip: noInterposedSandbox }, () => {
  let runtime: InterposedSandbox;
  let child: MysqldProcess;
  before(async () => {
    runtime = await openInterposedSandbox(['crashed']);
    const [member] = runtime.members;
    await member.server.sql.execute('test', 'SET GLOBAL innodb_redo_log_capacity = 256 << 20');
    const client = await member.client('app', runtime.sandbox.credentials.application.password);
    await client.query('CREATE TABLE shop.t (id SERIAL PRIMARY KEY, b LONGBLOB)');
    for (let row = 0; row < 20; row += 1)
      await client.query("INSERT INTO shop.t (b) VALUES (REPEAT('x', 1 << 20))");
    await member.server.kill();
  });
  afterEach(async () => {
    child.signal('SIGKILL');
    await child.exited;
  });
  after(async () => await runtime?.close());

  const startOn = (trouble) => {
    const [{ config, server }] = runtime.members;
    const { data, log } = mysqldLayout(config.directory);
    return runtime.interposer.around(() =>
      runServer({
        config,
        args: startArgs(config, data, 'closed', []),
        logFile: log,
        deadlineMs: LIMIT_MS,
        signal: AbortSignal.timeout(180_000),
        onSpawn: (spawned) => (child = spawned),
        connect: async (deadlineMs) => {
          // The interposer is not loaded at first, and is reset when setpriv executes mysqld.
          await runtime.interposer.tell(child.pid, { clockMs: 0, ...trouble }).catch(() => {});
          await server.sql.connect(deadlineMs);
        },
      }),
    );
  };

  it('is ended when the disk stalls', async () => {
    await assert.rejects(startOn({ disk: 'stalls' }), /made no progress for 5000 ms/);
  });

  it('continues beyond the limit on a slow disk', async () => {
    const beganMs = performance.now();
    await startOn({ disk: 'readsSlowly', slowMs: 6 });
    const tookMs = performance.now() - beganMs;
    assert.ok(tookMs > 1.5 * LIMIT_MS, `the recovery took only ${tookMs} ms`);
    const rows = await runtime.members[0].server.sql.rows('test', 'SELECT id FROM shop.t');
    assert.equal(rows.length, 20);
  });
});
