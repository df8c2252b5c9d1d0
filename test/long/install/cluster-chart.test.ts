/** What the real helm renders from the chart of a cluster. test/e2e/scenarios/chart.ts installs it. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { DEFAULT_MYSQL_IMAGES, OUTSIDE_MESH } from '@radondb/api';
import {
  CLUSTER_CHART,
  objectsOf,
  parentChartIn,
  runHelm,
  whyNoHelm,
} from '../../support/install/cluster-chart.ts';
import { startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';
import { kubectl } from '../../support/kube/kubectl.ts';

const noPlane = process.env['CI'] !== 'true' && (await whyNoControlPlane());
const read = (path: string): string =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

describe('the chart of a cluster', { skip: await whyNoHelm() }, () => {
  const home = mkdtempSync(join(tmpdir(), 'radondb-chart-'));
  const file = join(home, 'values.yaml');
  after(() => rmSync(home, { recursive: true }));
  const render = (values: string | object, chart = CLUSTER_CHART): Promise<string> => {
    writeFileSync(file, typeof values === 'string' ? values : JSON.stringify(values));
    return runHelm(home, ['template', 'shop', chart, '--values', file]);
  };
  const byKind = async (values: string | object, chart?: string) =>
    Object.groupBy(objectsOf(await render(values, chart)), ({ kind }) => kind);

  it("renders the guide's values the same way twice, and passes helm lint", async () => {
    const [, values] = /```yaml\n(.*?)```/s.exec(read('docs/guides/helm.md'));
    const manifest = await render(values);
    assert.match(manifest, /connectionSecretName: shop-mysql-ha-orders\n/);
    assert.equal(await render(values), manifest);
    await runHelm(home, ['lint', '--strict', CLUSTER_CHART, '--values', file]);
  });

  it('passes every field of a spec through unchanged', async () => {
    const odd = {
      future: { zero: 0, no: false, none: [], big: 2 ** 34, word: 'ON', text: '{{ . }}\n---\né' },
    };
    const [production] = objectsOf(read('manifests/samples/production.yaml'));
    const cluster = { ...production.spec, ...odd, zzz: 'SELECT 1;\n' };
    const user = { ...odd, user: 'a@b', connectionSecretName: 'own' };
    const found = await byKind({
      clusterName: 'db',
      cluster,
      databases: { My_Shop: odd },
      users: { a: user },
      backupSchedules: { nightly: odd },
      commonLabels: { team: '1' },
      commonAnnotations: { note: 'yes' },
    });
    const clusterRef = { name: 'db' };
    assert.deepEqual(found.MysqlCluster[0].spec, cluster);
    assert.deepEqual(found.MysqlDatabase[0].spec, { ...odd, clusterRef, name: 'My_Shop' });
    assert.deepEqual(found.MysqlUser[0].spec, { ...user, clusterRef });
    assert.deepEqual(found.BackupSchedule[0].spec, { ...odd, clusterRef });
    const { name, labels, annotations } = found.MysqlDatabase[0].metadata;
    assert.deepEqual([name, labels.team, annotations.note], ['db-my-shop', '1', 'yes']);
    const kept = Object.keys(found).filter(
      (kind) => found[kind][0].metadata.annotations['helm.sh/resource-policy'] === 'keep',
    );
    assert.deepEqual(kept.sort(), ['BackupSchedule', 'MysqlCluster', 'MysqlDatabase']);
  });

  it("tests the accounts that a pod can use, with the members' settings", async () => {
    const imagePullSecrets = [{ name: 'registry' }];
    const pod = { imagePullSecrets, securityContext: { omitDefaultIds: true } };
    const { Pod: pods } = await byKind({
      clusterName: 'db',
      cluster: { mysql: { version: '8.4' }, pod },
      users: { a: { hosts: ['%'] }, b: { hosts: ['10.%'] }, c: { tls: { require: 'x509' } } },
      test: { podLabels: { app: 'shop' } },
    });
    assert.deepEqual(
      pods.map(({ metadata }) => metadata.name),
      ['db-test', 'db-a-test'],
    );
    const [{ metadata, spec }] = pods;
    assert.deepEqual(metadata.labels, { ...OUTSIDE_MESH.labels, app: 'shop' });
    assert.partialDeepStrictEqual(metadata.annotations, OUTSIDE_MESH.annotations);
    assert.deepEqual(spec.imagePullSecrets, imagePullSecrets);
    assert.equal(spec.securityContext.runAsUser, undefined);
    assert.equal(spec.containers[0].image, DEFAULT_MYSQL_IMAGES['8.4']);
  });

  it('lets test.podLabels override the opt-out from Istio', async () => {
    const podLabels = { 'istio.io/dataplane-mode': 'ambient' };
    const { Pod: pods } = await byKind({ test: { podLabels } });
    assert.deepEqual(pods[0].metadata.labels, { ...OUTSIDE_MESH.labels, ...podLabels });
  });

  for (const [deletionProtection, common, kept, user] of [
    [true, undefined, 'Prune=false', 'Delete=false'],
    [true, 'Validate=false', 'Validate=false,Prune=false', 'Validate=false,Delete=false'],
    [false, 'Validate=false', 'Validate=false', 'Validate=false'],
    [false, undefined, undefined, undefined],
  ] as const)
    it(`gives Argo CD ${kept ?? 'no option'} with deletionProtection: ${deletionProtection}`, async () => {
      const key = 'argocd.argoproj.io/sync-options';
      const found = await byKind({
        cluster: { deletionProtection, backup: { store: {} } },
        databases: { a: {} },
        users: { a: {} },
        backupSchedules: { a: { schedule: '@daily' } },
        commonAnnotations: { [key]: common },
      });
      const kinds = ['MysqlCluster', 'MysqlDatabase', 'BackupSchedule', 'MysqlUser'];
      assert.deepEqual(
        kinds.map((kind) => found[kind][0].metadata.annotations?.[key]),
        [kept, kept, kept, user],
      );
    });

  it('takes empty sections for the defaults, and can be disabled', async () => {
    const found = await byKind('cluster:\nusers:\ndatabases:\ntest:\ncommonLabels:\nenabled:\n');
    assert.deepEqual(found.MysqlCluster[0].spec, {});
    assert.deepEqual(objectsOf(await render({ enabled: false, users: { a: {} } })), []);
  });

  it("gives a parent chart the name of the Secret, and avoids the name of Bitnami's claim", async () => {
    const mysql = { databases: { web_shop: false }, users: { removed: false } };
    const found = await byKind({ global: { any: 1 }, mysql }, await parentChartIn(home));
    assert.deepEqual([found.MysqlDatabase, found.MysqlUser.length], [undefined, 1]);
    const [{ valueFrom }] = found.Job[0].spec.template.spec.containers[0].env;
    assert.equal(valueFrom.secretKeyRef.name, found.MysqlUser[0].spec.connectionSecretName);
    assert.equal(found.MysqlCluster[0].metadata.name, 'shop-mysql-ha');
  });

  it('keeps protected users through an uninstall, but not one whose key is removed', {
    skip: noPlane,
  }, async (t) => {
    const plane = await startControlPlane({ signal: AbortSignal.timeout(180_000) });
    t.after(() => plane.stop());
    await kubectl(plane, ['create', '-k', join(CLUSTER_CHART, '../../crds')]);
    await kubectl(plane, ['wait', 'crd', '--all', '--for=condition=Established']);
    const usersAfter = async (command: string, ...args: string[]): Promise<string> => {
      await runHelm(home, [command, 'shop', ...args, '--kubeconfig', plane.adminKubeconfigPath]);
      return (await kubectl(plane, ['get', 'mysqlusers', '-o=jsonpath={.items[*].spec.user}']))
        .stdout;
    };
    writeFileSync(file, '{ cluster: { deletionProtection: true }, users: { a: {}, b: {} } }');
    const chart = [CLUSTER_CHART, '--values', file];
    assert.equal(await usersAfter('install', ...chart), 'a b');
    assert.equal(await usersAfter('uninstall'), 'a b');
    assert.equal(await usersAfter('install', ...chart), 'a b');
    assert.equal(await usersAfter('upgrade', ...chart, '--set=users.b=false'), 'a');
  });

  for (const [values, message] of [
    ['auth: { database: shop }', /auth.* not allowed/],
    ['cluster: { mysql: { version: 8.4 } }', /version.*string/],
    ['databases: [shop]', /databases.*object/],
    ['databases: { shop: }', /databases.shop.*object/],
    ['databases: { a_b: {}, a-b: {} }', /both give the object name/],
    ['databases: { größe: {} }', /must consist of ASCII letters/],
    ['users: { a: { clusterRef: { name: b } } }', /Remove users.a.clusterRef/],
    ['backupSchedules: { a: { schedule: "@daily" } }', /Set cluster.backup.store/],
    ['databases: { app: {} }', /creates the schema app itself/],
    ['users: { a: { user: app } }', /creates the account app itself/],
    [
      `{ cluster: { backup: { store: {} } }, backupSchedules: { ${'a'.repeat(35)}: { schedule: "@daily" } } }`,
      /more than 48/,
    ],
    [`clusterName: ${'a'.repeat(41)}`, /at most 40/],
  ] as const)
    it(`refuses ${values}`, () => assert.rejects(render(values), message));
});
