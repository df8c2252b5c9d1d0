/** A cluster whose crash recovery has lost a committed XA transaction (docs/design/mysql-facts.md). */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

async function aCluster(t: TestContext, replicas: number): Promise<DemoCluster> {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  const manifest = join(demo.folder, 'demo.json');
  const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
  writeFileSync(manifest, JSON.stringify({ ...head, spec: { replicas } }));
  await demo.ok('up', '--detach', '--timeout', '180s', '-f', manifest);
  await demo.sql('CREATE TABLE t (v VARCHAR(20) PRIMARY KEY)');
  await demo.whole();
  return demo;
}

async function adminsOf(demo: DemoCluster) {
  const { members } = await demo.status();
  return await Promise.all(
    members.map(async ({ name, local }) => {
      const admin = await adminOf(demo, name, local.mysqlAddress);
      return { name, admin, pid: local.mysqldPid, dataDir: local.dataDir };
    }),
  );
}

/** Commits one XA transaction, and begins another that recovery cannot find beside it. */
async function beginConfusedXa(demo: DemoCluster, round: number) {
  const client = (await connectMysql(await demo.login())).on('error', () => {});
  const begin = async (xid: string, value: string) => {
    await client.query(`XA START ${xid}`);
    await client.query('INSERT INTO t VALUES (?)', [`${value}${round}`]);
    await client.query(`XA END ${xid}`);
  };
  const [first, second] = [`'x${round}','',3`, `'longer${round}','',1`];
  await begin(first, 'kept');
  await client.query(`XA COMMIT ${first} ONE PHASE`);
  await begin(second, 'lost');
  return () => client.query(`XA COMMIT ${second} ONE PHASE`);
}

const condition = async (demo: DemoCluster, type: string) =>
  (await demo.status()).conditions.find((it) => it.type === type);
const has = (demo: DemoCluster, value: string) =>
  demo.sql(`SELECT COUNT(*) FROM t WHERE v = '${value}'`);

/** A member that is faster than the kill keeps the row, so it can take several rounds. @returns its value */
async function loseEverywhere(demo: DemoCluster): Promise<string> {
  for (let round = 0; round < 5; round += 1) {
    const { epoch } = await demo.status();
    const members = await adminsOf(demo);
    const commit = await beginConfusedXa(demo, round);
    // These hold the commit between the binlog and InnoDB, on the primary and on the replicas.
    for (const { admin } of members)
      await admin.query(`SET GLOBAL binlog_group_commit_sync_delay = 1000000,
        GLOBAL rpl_semi_sync_source_wait_for_replica_count = 9`);
    const committing = commit().catch(() => {});
    const isLogged = ({ dataDir }) =>
      readFileSync(globSync(join(dataDir, 'mysql/binlog.0*')).sort().at(-1)).includes(
        `lost${round}`,
      );
    await demo.eventually('every binlog has it', () => members.every(isLogged), { everyMs: 10 });
    for (const { pid } of members) process.kill(pid, 'SIGKILL');
    await committing;
    const outcome = await demo.eventually(
      'it opens or stalls',
      async () => {
        if ((await condition(demo, 'Stalled')).reason === 'ElectionBlocked') return 'stalled';
        const isNew = (await demo.status()).epoch > epoch;
        return isNew && (await condition(demo, 'Available')).status === 'True' && 'open';
      },
      120_000,
    );
    if (outcome === 'stalled') return `lost${round}`;
    assert.equal(await has(demo, `lost${round}`), '1', 'it has opened without the row');
    await demo.whole(240_000);
  }
  assert.fail('five kills, and each time some member kept the row');
}

async function printedCommands(demo: DemoCluster): Promise<string[]> {
  const { out } = await demo.inProcess('status', 'demo');
  const commands = out.match(/(?<=^ +)(kubectl (cp|radondb recover)|mysqlbinlog) .*/gmu);
  assert.equal(commands?.length, 4, out);
  return commands;
}

/** Runs a line in a shell. A local cluster has no pods, so a function stands in for kubectl. */
async function shell(demo: DemoCluster, line: string): Promise<string> {
  const bin = join(demo.folder, 'bin');
  mkdirSync(bin, { recursive: true });
  for (const name of ['mysql', 'mysqlbinlog']) {
    const { file, args } = found.installation[name];
    const words = [file, ...args].map((it) => `'${it}'`).join(' ');
    writeFileSync(join(bin, name), `#!/bin/sh\nexec ${words} "$@"\n`, { mode: 0o755 });
  }
  const [member] = /demo-\d/u.exec(line);
  const env = {
    ...process.env,
    PATH: `${bin}:${process.env['PATH']}`,
    RADONDB_DATA_DIR: (await demo.member(member)).local.dataDir,
    RADONDB_INTERNAL_DIR: globSync(join(demo.data, 'node/pods/default', member, '*/internal'))[0],
  };
  const kubectl = `kubectl() { case "$*" in
    "cp -n default -c mysql ${member}:"*) cp -r "\${6#*:}" "$7";;
    "exec -i -n default -c mysql ${member} -- "*) shift 8; "$@";;
    *) return 64;; esac; }`;
  const script = `set -o pipefail; ${kubectl}; ${line}`;
  return (await promisify(execFile)('bash', ['-c', script], { env, cwd: demo.folder })).stdout;
}

/** `recover` waits until the cluster has been unavailable for 30 s. */
async function open(demo: DemoCluster, command: string): Promise<void> {
  const { lastTransitionTime } = await condition(demo, 'Available');
  await demo.eventually('30 s', () => Date.now() > Date.parse(lastTransitionTime) + 31_000);
  assert.equal((await condition(demo, 'Available')).status, 'False');
  await demo.ok(...command.split(' ').slice(2));
  await demo.eventually(
    'no member is in doubt',
    async () => {
      const isReady = (await condition(demo, 'Ready')).status === 'True';
      return isReady && (await condition(demo, 'DataSound')) === undefined;
    },
    240_000,
  );
}

it('one member stays closed through a restart, and the steps bring the row back', {
  skip,
}, async (t) => {
  const demo = await aCluster(t, 1);
  const value = await loseEverywhere(demo);
  const before = await printedCommands(demo);
  const { agentPid } = (await demo.member('demo-0')).local;
  process.kill(agentPid, 'SIGKILL');
  await demo.eventually('the next agent stalls too', async () => {
    const { local } = (await demo.status()).members[0];
    const isNew = local?.mysqldPid !== undefined && local.agentPid !== agentPid;
    return isNew && (await condition(demo, 'Stalled')).reason === 'ElectionBlocked';
  });
  const [copy, review, apply, recover] = await printedCommands(demo);
  assert.deepEqual([copy, review, apply, recover], before);
  await shell(demo, copy);
  assert.deepEqual((await shell(demo, review)).match(/(?<=@1=')\w+/gu), [value]);
  await shell(demo, apply);
  await open(demo, recover);
  assert.equal(await has(demo, value), '1');
});

it('three members stay closed, and one command opens them without the row', { skip }, async (t) => {
  const demo = await aCluster(t, 3);
  const value = await loseEverywhere(demo);
  await open(demo, (await printedCommands(demo))[3]);
  assert.equal(await has(demo, value), '0');
  assert.match(await demo.ok('verify', 'demo', '--load', '100'), /No difference/u);
});

it('a replica that has not received the transaction fetches it, and opens', { skip }, async (t) => {
  const demo = await aCluster(t, 2);
  const { primary } = await demo.status();
  const members = await adminsOf(demo);
  const [source, replica] = members[0].name === primary ? members : members.toReversed();
  const commit = await beginConfusedXa(demo, 0);
  await replica.admin.query('STOP REPLICA IO_THREAD');
  const committing = commit().catch(() => 'interrupted');
  const waiting = "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_source_wait_sessions'";
  while ((await source.admin.query(waiting))[0][0].Value === '0');
  process.kill(source.pid, 'SIGKILL');
  assert.equal(await committing, 'interrupted');
  await demo.eventually(
    'the replica opens',
    async () => {
      const isOpen = (await condition(demo, 'Available')).status === 'True';
      return isOpen && (await demo.status()).primary === replica.name;
    },
    120_000,
  );
  assert.equal(await has(demo, 'lost0'), '1');
  assert.equal((await condition(demo, 'DataSound')).reason, 'XaRolledBack');
});
