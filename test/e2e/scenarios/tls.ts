/** A full CA rotation in a namespace with the restrictions of a shared Kubernetes cluster. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { MEMBER_PORTS } from '@radondb/api';
import { MysqlConnection } from '@radondb/mysql/checker';
import { untilTrue } from '../../nodes/cluster.ts';
import { IMAGES } from '../../nodes/operator.ts';
import type { DeployedCluster } from '../deployed-cluster.ts';
import type { Scenario, Stage } from '../scenario.ts';
import { VERSION } from './operator.ts';

/** From the range that OpenShift gives a namespace. */
const UID = 1_000_680_000;
const ROTATED_WITHIN_MS = 300_000;
const DEADLINES = { connectMs: 10_000, statementMs: 10_000 };
const SIDECAR = "process.on('SIGTERM', () => process.exit()); setInterval(() => {}, 60_000)";

export const TLS_SCENARIOS: readonly Scenario[] = [
  {
    name: 'CA rotated with required TLS, an arbitrary UID, a quota and a sidecar',
    cluster: {
      quota: ['requests.cpu=3', 'limits.cpu=8', 'requests.memory=6Gi', 'limits.memory=8Gi'],
      spec: {
        tls: { mode: 'required' },
        mysql: {
          resources: { requests: { cpu: '250m' }, limits: { cpu: '1', memory: '1Gi' } },
        },
        pod: {
          securityContext: { runAsUser: UID, runAsGroup: 0, fsGroup: UID },
          sidecars: [
            {
              name: 'shipper',
              image: `${IMAGES[1]}:${VERSION}`,
              command: ['/radondb/node', '-e', SIDECAR],
              resources: { limits: { cpu: '100m', memory: '128Mi' } },
            },
          ],
        },
      },
    },
    act: rotate,
  },
];

async function rotate(stage: Stage): Promise<void> {
  const { mysql, say, signal } = stage;
  const before = await containersOf(mysql);
  assert.equal(before.length, 6);
  assert.deepEqual(new Set(before.map(({ uid }) => uid)), new Set([UID]));
  const quota = JSON.parse(await mysql.kubectl(['get', 'quota', 'limits', '-o', 'json']));
  assert.equal(quota.status.used['limits.cpu'], '3300m');
  const old = await mysql.caBundle();

  await mysql.kubectl(['annotate', 'myc', mysql.name, 'radondb.com/rotate-ca=one overlap=10s']);
  let said = '';
  const isOver = async () => {
    // As an application does that mounts the bundle.
    await stage.loadCaBundle();
    const { status } = JSON.parse(await mysql.kubectl(['get', 'myc', mysql.name, '-o', 'json']));
    const { state = 'Running', message = '' } = status.operations?.[0] ?? {};
    if (message !== said) say(message);
    said = message;
    assert.match(state, /Running|Done/, message);
    return state === 'Done';
  };
  await untilTrue('the rotation is done', signal, isOver, ROTATED_WITHIN_MS);

  const current = await mysql.caBundle();
  assert.equal(current.match(/BEGIN CERTIFICATE/g).length, 1);
  say(`the only CA is now ${new X509Certificate(current).subject}`);
  const account = await mysql.credentials();
  for (const { ip: host } of stage.pods) {
    const logIn = async (ssl) => {
      const target = { ...account, host, port: MEMBER_PORTS.mysql, ssl };
      (await MysqlConnection.open(target, DEADLINES)).close();
    };
    await logIn({ ca: current });
    await assert.rejects(logIn({ ca: old }), /certificate/);
    await assert.rejects(logIn(undefined), /insecure transport/);
  }
  // Replicas reconnect, and must verify the new certificate.
  await mysql.kubectl(['annotate', 'myc', mysql.name, 'radondb.com/switchover=one']);
  const state = '.status.operations[?(@.operation=="switchover")].state';
  const hasMoved = [`--for=jsonpath={${state}}=Done`, '--timeout=60s'];
  await mysql.kubectl(['wait', `myc/${mysql.name}`, ...hasMoved], 70_000);
  await stage.writesGoOn();
  assert.deepEqual(await containersOf(mysql), before, 'a container was restarted');
  say('a switchover has succeeded, and no container was restarted');
}

async function containersOf(mysql: DeployedCluster) {
  const { items } = JSON.parse(await mysql.kubectl(['get', 'pods', '-o', 'json']));
  return items.flatMap(({ status }) =>
    status.containerStatuses.map(({ containerID, restartCount, user }) => ({
      containerID,
      restartCount,
      uid: user?.linux.uid,
    })),
  );
}
