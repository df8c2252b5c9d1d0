/** Volumes that are lost, replaced and filled. Together, the scenarios end on the default class. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MysqlCluster } from '@radondb/api';
import { untilTrue } from '../../nodes/cluster.ts';
import { applyTo } from '../../nodes/control-plane.ts';
import { ok } from '../../nodes/operator.ts';
import { type Resizer, TMPFS, withTmpfsVolumes } from '../../nodes/tmpfs-volumes.ts';
import mysql2 from '../../support/mysql/mysql2.ts';
import { processesOf } from '../pod-processes.ts';
import type { Scenario, Stage } from '../scenario.ts';
import { receivedAgoMs } from './nodes.ts';

const WITHIN_MS = 420_000;
const SMALL = { storageClassName: TMPFS, size: '1Gi' };
const USUAL = { storageClassName: 'local', size: '10Gi', expand: null };
const WRITTEN_MIB = 3 * 1024;
/** With its binary log, this fills 4% of the first volume each second. */
const MIB_A_SECOND = 20;

export const STORAGE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'storage: a lost node is replaced, and returns with the old member still running',
    act: replaceLostNode,
  },
  {
    name: 'storage: volumes shrink and change their class with one switchover',
    act: onTmpfs(async (stage) => {
      const { epoch = 0 } = await statusOf(stage);
      let looksWithoutSpare = 0;
      await moveTo(stage, SMALL, ({ conditions = [] }) => {
        const redundant = conditions.find(({ type }) => type === 'Redundant');
        looksWithoutSpare = redundant?.status === 'True' ? 0 : looksWithoutSpare + 1;
        // The controller can look in the middle of the switchover. A clone takes much longer.
        assert.ok(looksWithoutSpare < 8, redundant?.message);
      });
      assert.equal((await statusOf(stage)).epoch, epoch + 1);
    }),
  },
  {
    name: 'storage: volumes grow while three times their size is written',
    create: (nodes, create) => withTmpfsVolumes(nodes, () => create({ storage: SMALL })),
    act: onTmpfs(async (stage, resizer) => {
      await moveTo(stage, SMALL);
      const expand = { threshold: '60%', step: '1Gi', maximum: '8Gi' };
      await stage.mysql.patch({ storage: { expand } });
      const { epoch } = await statusOf(stage);
      const login = await stage.mysql.credentials();
      const host = (await stage.mysql.services()).primary;
      const connection = await mysql2.createConnection({ ...login, host, database: 'app' });
      try {
        await fill(stage, connection);
        const status = await statusOf(stage);
        stage.say(`no write failed; the volumes have ${status.storage?.size}`);
        assert.equal(status.epoch, epoch);
        assert.ok(status.conditions?.every(({ type }) => type !== 'DiskSpace'));
        await reportsProblems(stage, resizer);
      } finally {
        await connection.query('DROP TABLE IF EXISTS filler').finally(() => connection.destroy());
      }
    }),
  },
  {
    name: 'storage: a change of class survives the loss of the controller and of the primary',
    act: onTmpfs(async (stage) => {
      const isLocal = (await claimsOf(stage)).every((it) => it.startsWith(USUAL.storageClassName));
      if (isLocal) await refusesToExpand(stage);
      const faults = [killController, killPrimary];
      await moveTo(stage, isLocal ? SMALL : USUAL, async ({ conditions = [], primary }) => {
        const message = conditions.find(({ type }) => type === 'VolumesReplaced')?.message ?? '';
        const isBetweenMembers = /is next, but demo-[012] /.test(message);
        if (isBetweenMembers && primary !== undefined) await faults.shift()?.(stage, primary);
      });
      assert.deepEqual(faults, []);
      if (!isLocal) await refusesToExpand(stage);
    }),
  },
];

function onTmpfs(act: (stage: Stage, resizer: Resizer) => Promise<void>): Scenario['act'] {
  return (stage) => withTmpfsVolumes(stage.nodes, (resizer) => act(stage, resizer));
}

type Status = NonNullable<MysqlCluster['status']>;

async function statusOf({ mysql }: Stage): Promise<Status> {
  return JSON.parse(await mysql.kubectl(['get', 'myc', mysql.name, '-o', 'jsonpath={.status}']));
}

/** Follows the status until it is as expected, and notes each new message of one condition. */
async function follow(stage: Stage, type: string, isDone: (status: Status) => Promise<boolean>) {
  let said = '';
  const look = async (): Promise<boolean> => {
    await sleep(500, undefined, { signal: stage.signal });
    const status = await statusOf(stage);
    const { message = '' } = status.conditions?.find((it) => it.type === type) ?? {};
    if (message !== '' && message.slice(0, 80) !== said.slice(0, 80)) stage.say(message);
    said = message;
    return await isDone(status);
  };
  await untilTrue(`the condition ${type} settles`, stage.signal, look, WITHIN_MS);
}

async function untilReason(stage: Stage, type: string, reason: string | undefined): Promise<void> {
  await follow(stage, type, ({ conditions = [] }) =>
    Promise.resolve(conditions.find((it) => it.type === type)?.reason === reason),
  );
}

/** `class size` of each voter's claim. */
async function claimsOf({ mysql }: Stage): Promise<readonly string[]> {
  const path = '{range .items[*]}{.spec.storageClassName} {.spec.resources.requests.storage},{end}';
  const names = ['data-demo-0', 'data-demo-1', 'data-demo-2'];
  const text = await mysql.kubectl(['get', 'pvc', ...names, '-o', `jsonpath=${path}`]);
  return text.split(',').slice(0, -1);
}

/** Does nothing if the volumes have that class already. */
async function moveTo(
  stage: Stage,
  storage: { readonly storageClassName: string; readonly size: string },
  meanwhile?: (status: Status) => Promise<void> | void,
): Promise<void> {
  if ((await claimsOf(stage)).every((it) => it.startsWith(storage.storageClassName))) return;
  await stage.mysql.patch({ storage });
  let hasBegun = false;
  await follow(stage, 'VolumesReplaced', async (status) => {
    await meanwhile?.(status);
    hasBegun ||= status.storage?.replacement !== undefined;
    return hasBegun && status.storage?.replacement === undefined;
  });
  assert.deepEqual(
    await claimsOf(stage),
    Array(3).fill(`${storage.storageClassName} ${storage.size}`),
  );
  const nodes = (await stage.mysql.pods()).map(({ node }) => node);
  assert.equal(new Set(nodes).size, 3, `the members run on ${nodes.join(', ')}`);
}

/** @throws the error of the first write that fails */
async function fill({ say, signal }: Stage, connection: mysql2.Connection): Promise<void> {
  await connection.query('CREATE TABLE filler (id INT PRIMARY KEY, body LONGBLOB)');
  const beganAtMs = performance.now();
  for (let id = 1; id <= WRITTEN_MIB; id += 1) {
    await connection.query("INSERT INTO filler VALUES (?, REPEAT('0123456789abcdef', 65536))", [
      id,
    ]);
    const aheadMs = beganAtMs + (id / MIB_A_SECOND) * 1_000 - performance.now();
    if (aheadMs > 0) await sleep(aheadMs, undefined, { signal });
    if (id % 512 === 0) say(`${id} MiB are written`);
  }
}

/** The volumes hold more than 3 GiB and have at most 8 GiB. */
async function reportsProblems(stage: Stage, resizer: Resizer): Promise<void> {
  const { mysql } = stage;
  await mysql.patch({ storage: { size: '3Gi', expand: { threshold: '30%', maximum: '3Gi' } } });
  await untilReason(stage, 'VolumesExpanded', 'MaximumSizeReached');
  await mysql.patch({ storage: { size: '2Gi', expand: null } });
  await untilReason(stage, 'Stalled', 'DataDoesNotFit');
  await mysql.kubectl(['create', 'quota', 'disks', '--hard=requests.storage=1Gi']);
  await mysql.kubectl(['wait', 'quota/disks', '--for=jsonpath={.status.used.requests\\.storage}']);
  resizer.error = 'VolumeModificationRateExceeded: wait at least 6 hours between modifications';
  await mysql.patch({ storage: { size: '1Ti' } });
  await untilReason(stage, 'VolumesExpanded', 'QuotaExceeded');
  await mysql.kubectl(['delete', 'quota', 'disks']);
  await untilReason(stage, 'VolumesExpanded', 'ExpansionCoolDown');
  await mysql.patch({ storage: { size: '9Gi' } });
  await follow(stage, 'VolumesExpanded', ({ conditions = [] }) =>
    Promise.resolve(conditions.some(({ message }) => message.includes('to 9Gi'))),
  );
  resizer.error = null;
  await untilReason(stage, 'VolumesExpanded', undefined);
  assert.deepEqual((await statusOf(stage)).storage?.size, '9Gi');
}

async function refusesToExpand(stage: Stage): Promise<void> {
  await stage.mysql.patch({ storage: { size: '200Gi' } });
  await untilReason(stage, 'Stalled', 'ExpansionNotSupported');
  await stage.mysql.patch({ storage: USUAL });
  await untilReason(stage, 'VolumesExpanded', undefined);
}

async function killController({ nodes, say }: Stage): Promise<void> {
  const pods = ['pods', '-n', 'radondb-system', '-l', 'app.kubernetes.io/name=radondb-controller'];
  await ok(nodes, ['delete', ...pods, '--grace-period=1', '--wait=false']);
  say('the pods of the controller are deleted');
}

async function killPrimary({ mysql, say }: Stage, primary: string): Promise<void> {
  const pod = (await mysql.pods()).find(({ name }) => name === primary);
  const { mysqld } = processesOf(pod?.containerId ?? '');
  assert.ok(mysqld !== null);
  process.kill(mysqld, 'SIGKILL');
  say(`SIGKILL to mysqld of ${primary}`);
}

async function replaceLostNode(stage: Stage): Promise<void> {
  const { mysql, replica, say, signal, mustGo, whole } = stage;
  const node = stage.nodeOf(replica);
  const oldData = `/proc/${processesOf(replica.containerId).mysqld}/cwd`;
  await mysql.patch({ ha: { replaceLostMembers: { enabled: true, after: '10s' } } });
  await node.cutOff();
  await node.freezeKubelet();
  await mysql.kubectl(['delete', 'node', replica.node]);
  mustGo(replica.uid);
  say(`${replica.node} is cut off, and its Node is deleted`);
  await untilReason(stage, 'LostMembersReplaced', 'NodeGone');
  await untilReason(stage, 'Redundant', 'CanLoseOne');
  await whole();
  await node.connectAgain();
  say(`${replica.name} serves from another node, and the old one is connected again`);
  await sleep(8_000, undefined, { signal });
  assert.ok(receivedAgoMs(oldData) > 8_000, 'the old server receives transactions again');
  await whole();
  await node.losePower();
  await node.boot();
  // A rebooted kubelet that finds no Node backs off for two minutes before it is Ready.
  const metadata = { name: replica.node, labels: { 'kubernetes.io/hostname': replica.node } };
  const registration = { apiVersion: 'v1', kind: 'Node', metadata };
  await applyTo(stage.nodes.kubectl, join(node.folder, 'node.json'), [registration]);
  await node.join();
  const ready = 'jsonpath={.status.conditions[?(@.type=="Ready")].status}';
  const get = ['get', 'node', replica.node, '-o', ready];
  await untilTrue('the node is Ready', signal, async () => (await mysql.kubectl(get)) === 'True');
  const moved = (await mysql.pods()).find(({ name }) => name === replica.name);
  assert.notEqual(moved?.node, replica.node);
  say(`${replica.node} has booted and registered, and runs no member`);
  // Two members share a node now, and the next scenario may take that one.
  await mysql.patch({ ha: { replaceLostMembers: null } });
  mustGo(moved?.uid ?? '');
  await mysql.kubectl([
    'delete',
    `pvc/data-${replica.name}`,
    `pod/${replica.name}`,
    '--wait=false',
  ]);
}
