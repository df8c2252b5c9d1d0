/** The tests that kill a server under a writer would hang if this did not hold. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { startBareServer } from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';

const { installation, skip } = await serverOfSeries('9.7');

await it('a kill fails the statement in progress', { skip, timeout: 180_000 }, async (t) => {
  const server = await startBareServer(installation);
  t.after(server.close);
  const failed = assert.rejects(server.sql('DO SLEEP(60)'), { fatal: true });
  const observer = await server.connect();
  const sleeping = "SELECT 1 FROM performance_schema.processlist WHERE state = 'User sleep'";
  while ((await observer.query(sleeping))[0].length === 0);
  const killed = server.kill();
  // As on a busy machine, the exit and the end of the connection arrive in one turn of the event loop.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000);
  await killed;
  await failed;
});
