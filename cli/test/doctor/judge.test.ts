import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { customResourceDefinition, KINDS } from '@radondb/api/crd';
import { ApiError, type KubeObject } from '@radondb/kube';
import { issueAuthority } from '@radondb/kube/x509';
import { judgeAgents } from '../../src/doctor/check-agents.ts';
import { judgeSchedules } from '../../src/doctor/check-clusters.ts';
import { judgeLease } from '../../src/doctor/check-controller.ts';
import { judgeCrd } from '../../src/doctor/check-crds.ts';
import { judgeRole } from '../../src/doctor/check-roles.ts';
import { judgeClasses } from '../../src/doctor/check-storage.ts';
import { judgeBundle, judgeRefusal } from '../../src/doctor/check-webhook.ts';

const metadata = { name: 'x', uid: 'u', resourceVersion: '1' };
const NOW = Date.parse('2026-11-27T12:00:00Z');
const words = (
  finding: { level: string; message: string; todo: string | null } | null | undefined,
) => (finding == null ? 'fine' : `${finding.level}: ${finding.message} → ${finding.todo}`);

describe('doctor', () => {
  it('warns of a cluster without an active BackupSchedule in its namespace', () => {
    const cluster = { metadata: { name: 'shop', namespace: 'a' }, spec: {} };
    const judged = (namespace: string, spec = {}) =>
      words(
        judgeSchedules(cluster, [
          { metadata: { namespace }, spec: { clusterRef: { name: 'shop' }, ...spec } },
        ])[0],
      );
    assert.equal(judged('a'), 'fine');
    assert.match(judged('b'), /has no BackupSchedule/);
    assert.match(judged('a', { suspend: true }), /has no active BackupSchedule/);
  });

  it('names clusters whose members run an older agent than the operator would install', () => {
    const env = [{ name: 'RADONDB_AGENT_IMAGE', value: 'agent:2' }];
    const operator = [{ metadata, spec: { containers: [{ env }] } }] as unknown as KubeObject[];
    const member = (cluster: string, image: string) =>
      ({
        metadata: { ...metadata, namespace: 'shop', labels: { 'radondb.com/cluster': cluster } },
        spec: { initContainers: [{ name: 'install-agent', image }] },
      }) as unknown as KubeObject;
    const judge = (...members: KubeObject[]) =>
      judgeAgents(operator, members, 'kubectl radondb').map(words);
    const old = [member('b', 'agent:1'), member('b', 'agent:1'), member('a', 'agent:2')];
    assert.deepEqual(judge(...old), [
      'warning: Members of shop/b run an agent of another version, because upgrading the operator does not restart databases. → at a convenient time: kubectl radondb restart b -n shop',
    ]);
    assert.deepEqual(judge(member('a', 'agent:2')), [
      'ok: All members run the agent of this operator. → null',
    ]);
    env[0].value = 'registry.invalid/mysql-agent:2';
    assert.match(judge(member('a', 'agent:1'))[0], /set the operator's RADONDB_AGENT_IMAGE/);
  });

  it('finds a CRD of another version, and says where it differs', () => {
    const [kind] = KINDS;
    assert.ok(kind !== undefined);
    const wanted = customResourceDefinition(kind);
    const found = structuredClone(wanted) as unknown as KubeObject & {
      spec: {
        versions: {
          served: boolean;
          schema: {
            openAPIV3Schema: { properties: Record<string, { properties: Record<string, object> }> };
          };
        }[];
      };
    };
    assert.equal(words(judgeCrd('x', found, wanted)), 'fine');
    const older = structuredClone(found);
    delete older.spec.versions[0]?.schema.openAPIV3Schema.properties['status']?.properties[
      'operations'
    ];
    assert.match(
      words(judgeCrd('x', older, wanted)),
      /^warning: .*does not match the version.*status\.operations.*→ kubectl apply/,
    );
    const gone = structuredClone(found);
    gone.spec.versions[0]!.served = false;
    assert.match(words(judgeCrd('x', gone, wanted)), /^problem: .*does not serve radondb\.com\/v1/);
  });

  it('finds a webhook that nobody believes any more', async () => {
    const { certificate } = await issueAuthority('test');
    const configuration = (caBundle?: string): KubeObject => ({
      ...{ apiVersion: 'x', kind: 'ValidatingWebhookConfiguration', metadata },
      webhooks: [{ clientConfig: { ...(caBundle === undefined ? {} : { caBundle }) } }],
    });
    const bundle = Buffer.from(certificate).toString('base64');
    const now = Date.now();
    assert.deepEqual(judgeBundle(configuration(bundle), now), []);
    assert.match(
      words(judgeBundle(configuration(), now)[0]),
      /^problem: .*no caBundle.*→ the controller/,
    );
    assert.match(
      words(judgeBundle(configuration('bm8='), now)[0]),
      /^problem: .*not a valid certificate/,
    );
    assert.match(
      words(judgeBundle(configuration(bundle), now + 50 * 365 * 86_400_000)[0]),
      /^problem: .*CA expired/,
    );
  });

  it('tells a webhook that answers from one that is not reached', () => {
    const refusal = (code: number, message: string) =>
      judgeRefusal(new ApiError({ code, reason: '', message }));
    assert.match(
      words(refusal(422, 'admission webhook denied: sync_binlog is set by the operator')),
      /^ok: /,
    );
    assert.match(
      words(refusal(500, 'failed calling webhook: connection refused')),
      /^problem: .*connection refused/,
    );
    assert.match(
      words(refusal(403, 'forbidden')),
      /^warning: You do not have permission to create/,
    );
  });

  it('finds a controller that has stopped', () => {
    const lease = (holderIdentity: string, renewTime: string): KubeObject => ({
      ...{ apiVersion: 'x', kind: 'Lease', metadata },
      spec: { holderIdentity, renewTime, leaseDurationSeconds: 15 },
    });
    assert.match(
      words(judgeLease(lease('a', '2026-11-27T11:59:55Z'), NOW, 'look')),
      /^ok: a is the leader/,
    );
    assert.match(
      words(judgeLease(lease('a', '2026-11-27T11:50:00Z'), NOW, 'look')),
      /^problem: .*600 s.*Databases keep running.*→ look/,
    );
    assert.match(
      words(judgeLease(lease('', '2026-11-27T11:59:59Z'), NOW, 'look')),
      /^problem: No controller is the leader/,
    );
  });

  it('finds rights and storage classes that are missing', () => {
    const role: KubeObject = {
      ...{ apiVersion: 'x', kind: 'ClusterRole', metadata },
      rules: [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }],
    };
    assert.match(words(judgeRole(role)), /^ok/);
    assert.match(
      words(judgeRole({ ...role, rules: [] })),
      /^problem: .*patch mysqlclusters\/status\.radondb\.com.*create persistentvolumeclaims/,
    );
    const cluster = {
      ...{
        apiVersion: 'radondb.com/v1' as const,
        kind: 'MysqlCluster' as const,
        metadata: { name: 'demo', namespace: 'shop' },
      },
      spec: { storage: { storageClassName: 'fast' } },
    };
    const texts = judgeClasses([], [cluster]).map(words).join('\n');
    assert.match(texts, /problem: shop\/demo: its StorageClass fast does not exist/);
    assert.match(texts, /warning: There is no default StorageClass/);
    const fast: KubeObject = {
      ...{ apiVersion: 'x', kind: 'StorageClass', allowVolumeExpansion: true },
      metadata: {
        ...metadata,
        name: 'fast',
        annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
      },
    };
    assert.deepEqual(judgeClasses([fast], [cluster]), []);
  });
});
