/** docs/guides/blue-green.md, with its manifests: there and back again, without an agent's account. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MYSQL_CLUSTERS, MYSQL_USERS } from '@radondb/kube/resources';
import { parse } from 'yaml';
import { clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const { skip } = await serverOfSeries('9.7');
const guide = await readFile(
  new URL('../../../../docs/guides/blue-green.md', import.meta.url),
  'utf8',
);
const [USER, GREEN] = [...guide.matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => parse(text));
const conditionOf = ({ conditions }, name) => conditions?.find(({ type }) => type === name);

/** Starts blue under a writer, and migrates it into green. */
async function blueAndGreen(t) {
  const demo = new MigrationDemo();
  let writer: SteadyWriter | undefined;
  t.after(async () => {
    await writer?.close();
    await demo.close();
  });
  const loginOf = async (name) => ({ ...(await demo.login(name)), database: 'app' });
  const rowsOf = async (name) =>
    (await query(await loginOf(name), 'SELECT n FROM steady ORDER BY n')).map(({ n }) => n);
  const write = async (name, n) =>
    await query(await loginOf(name), `INSERT INTO steady VALUES (${n})`);
  const setReadOnly = async (name, readOnly) => {
    await demo.patch({ readOnly }, name);
    await demo.readOnly(readOnly ? 'ReadOnlyInForce' : 'ReadWrite', name);
  };
  const migrate = async (from, to) => {
    await demo.patch({ binlog: { endpoint: true } }, from);
    const metadata = { name: `migrator-${from}`, namespace: 'default' };
    const spec = { ...USER.spec, clusterRef: { name: from } };
    await demo.apply(MYSQL_USERS, { ...USER, metadata, spec });
    const isOpen = (status) => conditionOf(status, 'BinlogEndpointReady')?.status === 'True';
    await demo.until('the endpoint', isOpen, from);
    const source = {
      ...GREEN.spec.bootstrap.migrate,
      ...(await demo.binlogEndpoint(from)),
      credentialsSecret: `${metadata.name}-mysql`,
    };
    const target = { ...GREEN.spec, replicas: 1, bootstrap: { migrate: source } };
    await demo.apply(MYSQL_CLUSTERS, clusterOf(to, target));
    await demo.ready(to);
  };
  const cutOver = async (from, to) => {
    await setReadOnly(from, true);
    assert.match(await demo.ok('migrate', 'cutover', to, '--yes'), /stays read-only/);
    await demo.readOnly('ReadOnlyInForce', to);
    await assert.rejects(write(to, -1), { errno: 1290 });
    assert.deepEqual(await rowsOf(to), await rowsOf(from));
  };
  const killPrimary = async (name) => {
    const { epoch, primary } = await demo.ready(name);
    const { local } = (await demo.members(name)).find((it) => it.name === primary);
    process.kill(local.mysqldPid, 'SIGKILL');
    await demo.until('a failover', (it) => it.epoch > epoch, name);
    await demo.ready(name);
  };

  await demo.begin(clusterOf('blue', { replicas: 1, binlog: { endpoint: true } }));
  await demo.ready('blue');
  const blue = await loginOf('blue');
  writer = await steadyWriter(blue);
  await query(
    blue,
    `CREATE TRIGGER pace BEFORE INSERT ON steady FOR EACH ROW SET @slept = SLEEP(0.02);
    CREATE PROCEDURE nothing() DO 1`,
  );
  await migrate('blue', 'green');
  return { demo, writer, rowsOf, write, setReadOnly, migrate, cutOver, killPrimary };
}

await it('failovers of blue, and the way back before green takes a write', { skip }, async (t) => {
  const { demo, writer, rowsOf, write, setReadOnly, cutOver, killPrimary } = await blueAndGreen(t);
  await killPrimary('blue');
  await cutOver('blue', 'green');
  const { acknowledged } = await writer.stop();
  const migrated = new Set(await rowsOf('green'));
  assert.ok(acknowledged.length > 0 && acknowledged.every((n) => migrated.has(n)));

  // The next primary of blue writes a barrier.
  await killPrimary('blue');
  await sleep(12_000);
  await demo.sourceGauges('writable 0, written 0', 'green');
  const status = await demo.ready('green');
  for (const type of ['SourceInUse', 'SourceWatched']) assert.ok(!conditionOf(status, type), type);

  await setReadOnly('blue', false);
  await demo.sourceInUse('SourceWritable', 'green');
  await write('blue', -2);
  await demo.sourceInUse('SourceWritten', 'green');
});

await it('the way back with the writes of green', { skip }, async (t) => {
  const { demo, writer, rowsOf, write, setReadOnly, migrate, cutOver } = await blueAndGreen(t);
  await writer.stop();
  await cutOver('blue', 'green');
  await demo.patch({ bootstrap: null, migration: null }, 'green');
  await setReadOnly('green', false);
  await write('green', -3);
  await migrate('green', 'back');
  await write('green', -4);
  await cutOver('green', 'back');
  await setReadOnly('back', false);
  await write('back', -5);
  assert.deepEqual((await rowsOf('back')).slice(0, 3), [-5, -4, -3]);
});
