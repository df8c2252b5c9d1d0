import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LOCAL_STORE } from '@radondb/api';
import { startWithBackup } from '../../../support/backup/restore-demo.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const WAIT_MS = 180_000;

test('backups under writes prove each other across a switchover', { skip }, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  const backups = async () =>
    JSON.parse(await demo.read('backup', 'list', 'demo', '-o', 'json')).items;
  const statusOf = async (name) => (await backups()).find((it) => it.metadata.name === name).status;
  const backUp = (name) => demo.ok('backup', 'create', 'demo', '--no-verify', '--name', name);
  await startWithBackup(demo, {
    backup: { store: LOCAL_STORE, automatic: false, proveRecovery: true },
  });
  await demo.ok('switchover', 'demo');
  await demo.sql(`CREATE PROCEDURE append() INSERT INTO t SELECT MAX(id) + 1 FROM t`);
  const stop = new AbortController();
  const writing = (async () => {
    while (!stop.signal.aborted) await demo.sql('CALL append(); DO SLEEP(0.01);'.repeat(200));
  })();
  await Promise.all([
    backUp('second')
      .finally(() => stop.abort())
      .then(async () => {
        const isRestoring = async () =>
          /Downloading|Replaying/.test((await statusOf('second')).progress?.phase);
        await demo.eventually('the proof runs', isRestoring, WAIT_MS);
        await backUp('third');
      }),
    writing,
  ]);
  assert.equal((await statusOf('second')).proof, undefined, 'the proof must have yielded');

  const haveEnded = async () => (await backups()).every(({ status }) => status.proof);
  await demo.eventually('all proofs have ended', haveEnded, WAIT_MS);
  const [second, third] = [await statusOf('second'), await statusOf('third')];
  for (const { proof } of [second, third]) assert.equal(proof.outcome, 'Proven', proof.message);
  const line = `proven: ${second.proof.from} to ${third.consistentAt}; the last restore took`;
  await demo.eventually(line, async () => (await demo.read('status', 'demo')).includes(line));
  const condition = (await demo.status()).conditions.find(({ type }) => type === 'RecoveryProven');
  assert.equal(condition.status, 'True');
  t.diagnostic(`${second.proof.message}. ${condition.message}`);
});
