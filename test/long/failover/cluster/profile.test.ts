/** The harness's profile must reach the processes. Otherwise, a run with it would prove nothing. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { hasCompiler } from '../../../chaos/interposer.ts';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { answerOf } from '../../../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : !hasCompiler() && 'no C compiler here (cc)';
/** Longer than a local disk takes by itself. */
const SYNC_MS = 10;

describe('a cluster with production settings and slow syncs', { skip }, () => {
  let demo: DemoCluster;
  before(async () => {
    demo = new DemoCluster({}, { settings: 'production', syncMs: SYNC_MS });
    await demo.ok('up', '--detach', '--timeout', '220s');
  });
  after(() => demo?.close());

  it('refuses a client without TLS, and accepts the login of the harness', async () => {
    const { ssl, ...plain } = await demo.login();
    await assert.rejects(mysql.createConnection(plain), { errno: 3159 });
    await (await mysql.createConnection({ ...plain, ssl })).end();
  });

  it('has the settings and the delay in every mysqld', async (t) => {
    const wanted = demo.profile.spec();
    const { spec, status } = JSON.parse(await demo.read('status', 'demo', '-o', 'json'));
    assert.partialDeepStrictEqual(spec, wanted);
    for (const { name, local } of status.members) {
      const admin = await adminOf(demo, name, local.mysqlAddress);
      t.after(() => admin.destroy());
      for (const [variable, value] of Object.entries(wanted.mysql.config)) {
        const expected = typeof value === 'boolean' ? Number(value) : value;
        assert.equal(await answerOf(admin, `SELECT @@${variable}`), expected, variable);
      }
      t.diagnostic(`${name}: pool of ${await answerOf(admin, 'SELECT @@innodb_buffer_pool_size')}`);
      for (let turn = 0; turn < 10; turn += 1) {
        const startMs = performance.now();
        // It syncs at least the old file, the new one and the index.
        await admin.query('FLUSH LOCAL BINARY LOGS');
        assert.ok(performance.now() - startMs >= 3 * SYNC_MS, `${name} syncs too fast`);
      }
    }
  });

  it('has the delay in the Raft log of every agent', async () => {
    for (const { local } of (await demo.status()).members) {
      const url = `http://${local.mysqlAddress.split(':')[0]}:9104/metrics`;
      const metrics = await (await fetch(url)).text();
      const [line, median] = /^radondb_raft_fsync_seconds\{.*"0\.5".* (\S+)$/m.exec(metrics);
      assert.ok(Number(median) * 1_000 >= SYNC_MS, line);
    }
  });
});
