/** The platform team's sample policy on a real kube-apiserver, behind the real webhook. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { DEFAULT_MYSQL_IMAGES, IN_USE } from '@radondb/api';
import { SCRATCH_LABEL } from '@radondb/api/v1';
import { scratchName } from '@radondb/kube/clusters';
import { planDrill } from '../../../cli/src/drill/spec.ts';
import { copyOf } from '../../../cli/src/restore/copy-spec.ts';
import { scratchSpec } from '../../../cli/src/restore/tables/scratch.ts';
import { objectsOf } from '../../support/install/cluster-chart.ts';
import { type ControlPlane, startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';
import { kubectl } from '../../support/kube/kubectl.ts';
import { eventually } from '../../support/wait.ts';
import {
  mustSucceed,
  type RegisteredWebhook,
  registerWebhook,
} from '../../support/webhook/registered.ts';

const MANIFESTS = join(import.meta.dirname, '../../../manifests');
const [PRODUCTION] = objectsOf(readFileSync(join(MANIFESTS, 'samples/production.yaml'), 'utf8'));
const storage = { ...PRODUCTION.spec.storage, storageClassName: 'encrypted' };
const GOOD = { ...PRODUCTION.spec, storage };
const { backup } = GOOD;
const sidecar = (image) => ({ pod: { sidecars: [{ name: 'helper', image }] } });
const exporter = (more) => ({ monitoring: { exporter: { enabled: true, ...more } } });

const BROKEN = [
  [/images/, { mysql: { image: 'docker.io/library/mysql-fork:9.7' } }],
  [/images/, sidecar('registry.example.com/approved-not/helper:1')],
  [/images/, exporter({})],
  [/images/, exporter({ image: 'docker.io/prom/mysqld-exporter:v0.18.0' })],
  [/StorageClass/, { storage: { storageClassName: 'plain' } }],
  [/StorageClass/, { backup: { ...backup, job: { storageClassName: 'plain' } } }],
  [/tls.mode/, { tls: { mode: 'preferred' } }],
  [/tls.mode/, { tls: null }],
  [/spec.backup must/, { backup: null }],
  [/spec.backup must/, { backup: { ...backup, automatic: false } }],
  [
    /spec.backup must/,
    { backup: { ...backup, proveRecovery: false, archive: { enabled: false } } },
  ],
  [/deletionProtection/, { deletionProtection: false }],
  [/deletionProtection/, { deletionProtection: null }],
];

describe('the sample admission policy', { skip: await whyNoControlPlane() }, () => {
  let plane: ControlPlane;
  let webhook: RegisteredWebhook;
  const AS_DEVELOPER = ['--as=dev', '--as-group=team'];
  const manifest = (spec, metadata) =>
    JSON.stringify({ apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata, spec });
  const create = (spec, metadata = { name: 'new' }, user = AS_DEVELOPER) =>
    kubectl(plane, ['create', '--dry-run=server', '-f', '-', ...user], {
      stdin: manifest(spec, metadata),
    });
  const patch = (name, value, user = AS_DEVELOPER) =>
    kubectl(plane, [
      ...['patch', 'myc', name, '--dry-run=server', '--type=merge', ...user],
      `--patch=${JSON.stringify(value)}`,
    ]);
  const assertAllowed = ({ code, stderr }) => assert.equal(code, 0, stderr);
  const assertDenied = ({ stderr }, pattern) => {
    assert.match(stderr, /ValidatingAdmissionPolicy 'mysql-clusters'/);
    assert.doesNotMatch(stderr, /resulted in error/);
    assert.match(stderr.split('denied request')[1], pattern);
  };

  before(async () => {
    plane = await startControlPlane({ signal: AbortSignal.timeout(120_000) });
    webhook = await registerWebhook(plane, { settings: { images: DEFAULT_MYSQL_IMAGES } });
    await mustSucceed(plane, ['apply', '-f', join(MANIFESTS, 'base/user-roles.yaml')]);
    const binding = 'create rolebinding team --clusterrole=radondb-edit --group=team';
    await mustSucceed(plane, binding.split(' '));
    const old = { mysql: { image: 'mirror.example.com/mysql:9.7' } };
    await mustSucceed(plane, ['create', '-f', '-'], manifest(old, { name: 'old' }));
    await mustSucceed(plane, ['create', '-f', '-'], manifest(GOOD, { name: 'good' }));
    await mustSucceed(plane, ['apply', '-f', join(MANIFESTS, 'policies/clusters.yaml')]);
    await eventually('the policy is in force', async () => (await create({})).code !== 0);
  });
  after(async () => {
    await webhook?.close(0);
    await plane?.stop();
  });

  it('admits the production sample with an approved class, and approved images', async () => {
    assertAllowed(await create(GOOD));
    const image = 'registry.example.com/approved/helper:1';
    assertAllowed(await create({ ...GOOD, ...sidecar(image), ...exporter({ image }) }));
  });

  it('refuses the default StorageClass and an empty spec', async () => {
    assertDenied(await create(PRODUCTION.spec), /storageClassName must be set/);
    assertDenied(await create({}), /must be/);
  });

  for (const [pattern, change] of BROKEN)
    it(`refuses ${JSON.stringify(change).slice(-70)} in a new and an existing cluster`, async () => {
      const fields = Object.entries({ ...GOOD, ...change }).filter(([, it]) => it !== null);
      assertDenied(await create(Object.fromEntries(fields)), pattern);
      assertDenied(await patch('good', { spec: change }), pattern);
    });

  it('lets an administrator turn off deletion protection', async () => {
    const administrator = [...AS_DEVELOPER, '--as-group=platform-admins'];
    assertAllowed(await patch('good', { spec: { deletionProtection: false } }, administrator));
  });

  it('lets an earlier cluster be operated and improved, but not made worse', async () => {
    assertAllowed(await patch('old', { metadata: { annotations: { note: 'x' } } }));
    assertAllowed(await patch('old', { spec: { replicas: 5, tls: { mode: 'required' } } }));
    assertDenied(await patch('old', { spec: sidecar('mirror.example.com/helper:1') }), /images/);
  });

  it('admits the clusters of restores and drills only from the named groups', async () => {
    const live = JSON.parse(await mustSucceed(plane, ['get', 'myc/good', '-o', 'json']));
    const origin = { cluster: live, resolved: { name: 'good' }, plan: null, backups: [] };
    const restore = { from: { cluster: { name: 'good' } } };
    const copy = (hasBackups) => copyOf(origin, { name: 'new', restore, hasBackups }).spec;
    const restorer = [...AS_DEVELOPER, '--as-group=database-admins'];
    assertAllowed(await create(copy(true), { name: 'new' }, restorer));
    assertDenied(await create(copy(true)), /deletionProtection/);
    assertDenied(await create(copy(false), { name: 'new' }, restorer), /spec.backup must/);
    const labels = { [SCRATCH_LABEL]: 'good' };
    const scratch = { name: scratchName('good'), spec: scratchSpec(copy(false)) };
    const drill = planDrill(live, 'abcd1234', false);
    for (const { name, spec } of [scratch, drill, drill.copy]) {
      assertAllowed(await create(spec, { name, labels }, restorer));
      assertDenied(await create(spec, { name, labels }), /spec.backup must/);
    }
    assertDenied(await create(scratch.spec, { name: 'new', labels }, restorer), /spec.backup must/);
    // The Job of a table restore renews this annotation with its own ServiceAccount.
    const stdin = manifest(scratch.spec, { name: scratch.name, labels });
    await mustSucceed(plane, ['create', '-f', '-', ...restorer], stdin);
    const annotations = { [IN_USE]: new Date().toISOString() };
    assertAllowed(await patch(scratch.name, { metadata: { annotations } }));
  });
});
