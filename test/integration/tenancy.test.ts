/** The webhook's access checks and the user roles, against the RBAC of a real kube-apiserver. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { apiServerLookUp } from '../../webhook/src/look-up/api-server-look-up.ts';
import { type ControlPlane, startControlPlane } from '../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../support/kube/find.ts';
import { kubectl } from '../support/kube/kubectl.ts';
import { eventually } from '../support/mysql/mysqld-sandbox.ts';
import {
  mustSucceed,
  type RegisteredWebhook,
  registerWebhook,
} from '../support/webhook/registered.ts';

const base = (name) => [
  '-f',
  fileURLToPath(new URL(`../../manifests/base/${name}.yaml`, import.meta.url)),
];
const volume = (source) => ({ pod: { volumes: [{ name: 'files', ...source }] } });
const store = (credentialsSecret) => ({ s3: { bucket: 'backups', credentialsSecret } });
const user = (name) => ({ clusterRef: { name: 'demo' }, passwordSecretRef: { name } });

describe("an author's access", { skip: await whyNoControlPlane() }, () => {
  let plane: ControlPlane;
  let lookUp: ReturnType<typeof apiServerLookUp>;
  let webhook: RegisteredWebhook;
  const admin = (command) => mustSucceed(plane, command.split(' '));
  /** The author's permissions come from a group, as they usually do. */
  const AUTHOR = ['--as=dev', '--as-group=team', '--as-group=system:authenticated'];
  const apply = (kind, name, spec, args = [...AUTHOR, '--dry-run=server']) => {
    const object = { apiVersion: 'radondb.com/v1', kind, metadata: { name }, spec };
    return kubectl(plane, ['apply', '-f', '-', ...args], { stdin: JSON.stringify(object) });
  };

  before(async () => {
    plane = await startControlPlane({ signal: AbortSignal.timeout(120_000) });
    await mustSucceed(plane, [
      'apply',
      ...['namespace', 'webhook-rbac', 'user-roles'].flatMap(base),
    ]);
    await admin('create rolebinding team --clusterrole=radondb-edit --group=team');
    await admin('create rolebinding viewer --clusterrole=radondb-view --user=viewer');
    await admin(
      'create role mine --verb=get,update --resource=secrets,configmaps,pvc --resource-name=mine',
    );
    await admin('create rolebinding mine --role=mine --group=team');
    const [tokenFile, caFile] = ['token', 'webhook-ca.crt'].map((it) => join(plane.directory, it));
    await writeFile(tokenFile, await admin('create token -n radondb-system radondb-webhook'));
    await writeFile(caFile, plane.caPem);
    const { hostname: host, port } = new URL(plane.url);
    lookUp = apiServerLookUp({ host, port: Number(port), caFile, tokenFile });
    webhook = await registerWebhook(plane, { authorize: lookUp.authorize });
  });
  after(async () => {
    await webhook?.close(0);
    lookUp?.close();
    await plane?.stop();
  });

  for (const [kind, field, specWith] of [
    ['MysqlUser', 'passwordSecretRef.name', user],
    [
      'MysqlCluster',
      'backup.store.s3.credentialsSecret',
      (name) => ({ backup: { store: store(name) } }),
    ],
    ['MysqlCluster', 'tls.secretName', (secretName) => ({ tls: { secretName } })],
    ['MysqlCluster', 'pod.volumes[0].configMap.name', (name) => volume({ configMap: { name } })],
    [
      'MysqlCluster',
      'pod.volumes[0].persistentVolumeClaim.claimName',
      (claimName) => volume({ persistentVolumeClaim: { claimName } }),
    ],
    [
      'Restore',
      'from.identitySecret',
      (identitySecret) => ({
        clusterRef: { name: 'demo' },
        clusterId: 'timeline',
        from: { cluster: { name: 'demo' }, identitySecret },
      }),
    ],
  ]) {
    it(`is required for ${field} of a ${kind}`, async () => {
      const [mine, theirs] = await Promise.all(
        ['mine', 'theirs'].map((it) => apply(kind, 'demo', specWith(it))),
      );
      assert.equal(mine.code, 0, mine.stderr);
      assert.ok(theirs.stderr.includes(`spec.${field}: requires permission to`), theirs.stderr);
      assert.match(theirs.stderr, /\/theirs in namespace default, which dev does not have/);
    });
  }

  it('is not required for a reference that stays, unless its data would go elsewhere', async () => {
    const spec = { backup: { store: store('theirs') } };
    assert.equal((await apply('MysqlCluster', 'shared', spec, [])).code, 0);
    assert.equal((await apply('MysqlCluster', 'shared', { ...spec, replicas: 5 })).stderr, '');
    const { stderr } = await apply('MysqlCluster', 'shared', {
      ...spec,
      mysql: { image: 'mine:9.7' },
    });
    assert.match(stderr, /get secrets\/theirs/);
  });

  it("is required for a restore that would borrow another cluster's keys", async () => {
    const bootstrap = { restore: { from: { cluster: { name: 'shared' } } } };
    assert.match((await apply('MysqlCluster', 'copy', { bootstrap })).stderr, /get all secrets/);
  });

  it('comes from roles that cannot write a status', async () => {
    const can = async (who, ...what) =>
      (await kubectl(plane, ['auth', 'can-i', ...what, ...who])).code === 0;
    const answers = await Promise.all([
      can(['--as=viewer'], 'list', 'backups.radondb.com'),
      can(['--as=viewer'], 'patch', 'mysqlclusters'),
      can(AUTHOR, 'patch', 'mysqlclusters', '--subresource=scale'),
      can(AUTHOR, 'patch', 'mysqlusers', '--subresource=status'),
    ]);
    assert.deepEqual(answers, [true, false, true, false]);
  });

  it('is denied when the webhook cannot check it', async () => {
    await admin('delete clusterrolebinding radondb-webhook');
    await eventually('the refusal', async () => {
      const { stderr } = await apply('MysqlUser', 'demo', user('mine'));
      return /cannot check your permission .*HTTP status 403/.test(stderr);
    });
  });
});
