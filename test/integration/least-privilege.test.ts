/** What the operator and its pods may do on a real kube-apiserver: by Pod Security admission, by RBAC; and that everything that guards them is there. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { applyDefaults } from '@radondb/api';
import { parseAllDocuments } from 'yaml';
import { firstMembers, modelOf } from '../../controller/src/kinds/cluster/resources/model-of.ts';
import { desiredObjects } from '../../controller/src/kinds/cluster/resources/objects.ts';
import { tableRestoreAccess } from '../../controller/src/kinds/cluster/resources/table-restore.ts';
import { aModel } from '../../controller/test/kinds/cluster/resources/a-model.ts';
import { type ControlPlane, startControlPlane } from '../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../support/kube/find.ts';
import { kubectl } from '../support/kube/kubectl.ts';
import type { Json } from './controller/api-call.ts';

const MANIFESTS = fileURLToPath(new URL('../../manifests/', import.meta.url));
const WITHIN_MS = 120_000;
const OPERATOR = 'radondb-system';

/** Everything that each account may do there, beyond what every account may. More or less is a failure: think, then change it here. */
const ALLOWED: readonly {
  readonly account: string;
  readonly of: string;
  readonly in: string;
  readonly rights: readonly string[];
}[] = [
  {
    ...{ account: 'radondb-controller', of: OPERATOR, in: 'shop' },
    rights: [
      'get,list,patch,watch mysqldatabases.radondb.com',
      'get,list,patch,watch mysqlusers.radondb.com',
      'delete mysqlusers.radondb.com',
      'get,list,watch mysqlclusters.radondb.com',
      'delete,patch mysqlclusters.radondb.com',
      'get,list,patch,watch backups.radondb.com',
      'create,delete backups.radondb.com',
      'get,list,watch backupschedules.radondb.com',
      'get,list,patch,watch restores.radondb.com',
      'patch restores/status.radondb.com',
      'patch backups/status.radondb.com',
      'patch backupschedules/status.radondb.com',
      'create,delete,get,list,watch jobs.batch',
      'create,delete,get,patch volumesnapshots.snapshot.storage.k8s.io',
      'patch mysqlclusters/status.radondb.com',
      'patch mysqldatabases/status.radondb.com',
      'patch mysqlusers/status.radondb.com',
      'update mysqlclusters/finalizers.radondb.com',
      'create,delete,get,list,patch,watch statefulsets.apps',
      'create,get,patch deployments.apps',
      'create,get,list,patch,watch configmaps',
      'create,get,list,patch,watch serviceaccounts',
      'create,delete,get,list,patch,watch services',
      'create,get,list,patch,update,watch secrets',
      'create,delete,get,list,patch,watch persistentvolumeclaims',
      'get persistentvolumes',
      'list nodes',
      'delete,get,list,patch,watch pods',
      'patch pods/status',
      'get,list,watch namespaces',
      'create,get,list,patch,watch poddisruptionbudgets.policy',
      'create,delete,get,list,patch,watch networkpolicies.networking.k8s.io',
      'create,get,list,patch,watch roles.rbac.authorization.k8s.io',
      'create,get,list,patch,watch rolebindings.rbac.authorization.k8s.io',
      'create,get,patch certificates.cert-manager.io',
      'create,patch events.events.k8s.io',
      'get,patch mutatingwebhookconfigurations.admissionregistration.k8s.io radondb-webhook',
      'get,patch validatingwebhookconfigurations.admissionregistration.k8s.io radondb-webhook',
    ],
  },
  {
    ...{ account: 'radondb-webhook', of: OPERATOR, in: 'shop' },
    rights: [
      'get mysqlclusters.radondb.com',
      'create localsubjectaccessreviews.authorization.k8s.io',
    ],
  },
  {
    ...{ account: 'radondb-webhook', of: OPERATOR, in: OPERATOR },
    rights: [
      'get mysqlclusters.radondb.com',
      'create localsubjectaccessreviews.authorization.k8s.io',
    ],
  },
  {
    // Its own pods' role labels and whether they are ready, by name; nothing of any other pod.
    ...{ account: 'demo', of: 'shop', in: 'shop' },
    rights: [
      'get namespaces shop',
      'patch pods demo-0,demo-1,demo-2',
      'patch pods/status demo-0,demo-1,demo-2',
    ],
  },
  { ...{ account: 'demo', of: 'shop', in: OPERATOR }, rights: [] },
];
const LEASE = [
  'create leases.coordination.k8s.io',
  'get,update leases.coordination.k8s.io radondb-controller',
];

describe('least privilege on a real kube-apiserver', { skip: await whyNoControlPlane() }, () => {
  let plane: ControlPlane;
  let installed: Json[];
  let members: Json[];

  const admin = async (args: readonly string[], stdin = ''): Promise<string> => {
    const { code, stdout, stderr } = await kubectl(plane, args, { stdin });
    assert.equal(code, 0, `kubectl ${args.join(' ')}: ${stderr}`);
    return stdout;
  };

  before(async () => {
    plane = await startControlPlane({ signal: AbortSignal.timeout(WITHIN_MS) });
    installed = parseAllDocuments(await readFile(join(MANIFESTS, 'install.yaml'), 'utf8')).map(
      (it) => it.toJS(),
    );
    await admin(['apply', '-f', join(MANIFESTS, 'install.yaml')]);
    await admin(['create', 'namespace', 'shop']);
    await admin(['label', 'namespace', 'shop', 'pod-security.kubernetes.io/enforce=restricted']);
    members = membersObjects();
    const accounts = members.filter((it) =>
      ['ServiceAccount', 'Role', 'RoleBinding'].includes(it.kind),
    );
    assert.equal(accounts.length, 3);
    // Their owner is not here, and nobody collects garbage.
    await admin(['create', '-f', '-'], accounts.map((it) => JSON.stringify(it)).join('\n'));
    for (const namespace of ['shop', OPERATOR])
      await admin(['create', 'serviceaccount', '-n', namespace, 'nobody']);
  });
  after(async () => await plane?.stop());

  describe('Pod Security, restricted', () => {
    const create = async (namespace: string, spec: Json) =>
      await kubectl(plane, ['create', '--dry-run=server', '-f', '-'], {
        stdin: JSON.stringify({
          ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'tried', namespace } },
          spec,
        }),
      });
    const templates = (): readonly (readonly [string, string, Json])[] => [
      ...installed
        .filter((it) => it.kind === 'Deployment')
        .map((it) => [it.metadata.name, OPERATOR, it.spec.template.spec] as const),
      ['members', 'shop', podOf(members.find((it) => it.kind === 'StatefulSet'))],
    ];

    it('the operator’s namespace enforces it', () => {
      const namespace = installed.find((it) => it.kind === 'Namespace');
      assert.equal(namespace.metadata.labels['pod-security.kubernetes.io/enforce'], 'restricted');
    });

    it('takes every pod: controller, webhook, members', async () => {
      assert.equal(templates().length, 3);
      for (const [name, namespace, spec] of templates()) {
        const { code, stderr } = await create(namespace, spec);
        assert.equal(code, 0, `${name}: ${stderr}`);
      }
    });

    it('refuses each of them with one right more, and so is really asked', async () => {
      for (const [name, namespace, spec] of templates()) {
        const more = structuredClone(spec);
        more.containers[0].securityContext.allowPrivilegeEscalation = true;
        const { code, stderr } = await create(namespace, more);
        assert.equal(code, 1, name);
        assert.match(stderr, /violates PodSecurity "restricted.*allowPrivilegeEscalation/, name);
      }
    });

    it('each has a read-only root and no capability, and of the operator a limit of memory', () => {
      for (const [name, , spec] of templates())
        for (const container of [...(spec.initContainers ?? []), ...spec.containers]) {
          const { securityContext } = container;
          assert.equal(securityContext.readOnlyRootFilesystem, true, name);
          assert.deepEqual(securityContext.capabilities, { drop: ['ALL'] }, name);
          if (name !== 'members') assert.ok(container.resources.limits.memory, name);
        }
    });
  });

  it('no pod gets variables of Services: one called radondb-webhook would set RADONDB_WEBHOOK_PORT', () => {
    const set = members.find((it) => it.kind === 'StatefulSet');
    for (const { spec } of [...installed.filter((it) => it.kind === 'Deployment'), set])
      assert.equal(spec.template.spec.enableServiceLinks, false);
  });

  it('the webhook is Available only after kube-proxy had time to route to it', () => {
    const { spec } = installed.find(
      (it) => it.kind === 'Deployment' && it.metadata.name === 'radondb-webhook',
    );
    assert.ok(spec.minReadySeconds >= 5);
  });

  describe('RBAC', () => {
    const rightsOf = async (account: string, of: string, namespace: string): Promise<string[]> => {
      const token = (await admin(['create', 'token', '-n', of, account])).trim();
      const kubeconfig = await plane.kubeconfigFor({ token });
      const review = {
        ...{ apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectRulesReview' },
        spec: { namespace },
      };
      const { code, stdout, stderr } = await kubectl(
        plane,
        ['create', '--validate=false', '-o', 'json', '-f', '-'],
        {
          ...{ kubeconfig, stdin: JSON.stringify(review) },
        },
      );
      assert.equal(code, 0, stderr);
      const { status } = JSON.parse(stdout);
      assert.equal(status.incomplete, false);
      return [...status.resourceRules.flatMap(linesOf), ...status.nonResourceRules.flatMap(urlsOf)];
    };
    const beyondEverybody = async (account: string, of: string, namespace: string) => {
      const everybody = new Set(await rightsOf('nobody', of, namespace));
      return (await rightsOf(account, of, namespace)).filter((it) => !everybody.has(it)).toSorted();
    };

    for (const expected of ALLOWED)
      it(`${expected.account} may in ${expected.in} do what is listed here, and nothing else`, async () => {
        const rights = await beyondEverybody(expected.account, expected.of, expected.in);
        assert.deepEqual(rights, expected.rights.toSorted());
      });

    it('radondb-controller may in its own namespace hold its lease besides', async () => {
      const [elsewhere] = ALLOWED;
      const rights = await beyondEverybody('radondb-controller', OPERATOR, OPERATOR);
      assert.deepEqual(rights, [...(elsewhere?.rights ?? []), ...LEASE].toSorted());
    });

    it('radondb-controller can grant the Job of a table restore its rights', async () => {
      const labels = { 'radondb.com/scratch-of': 'demo' };
      const objects = tableRestoreAccess(aModel({}, {}, { name: 'demo-scratch', labels }));
      await admin(
        ['create', '-f', '-', `--as=system:serviceaccount:${OPERATOR}:radondb-controller`],
        objects.map(({ object }) => JSON.stringify(object)).join('\n'),
      );
      assert.deepEqual(await beyondEverybody('demo-scratch.tables', 'shop', 'shop'), [
        'delete,get,patch mysqlclusters.radondb.com demo-scratch',
        'get mysqlclusters.radondb.com demo',
      ]);
    });

    it('no role of the operator has a wildcard, escalates, binds or impersonates', () => {
      const roles = [...installed, ...members].filter((it) => /Role$/.test(it.kind));
      assert.ok(roles.length >= 4);
      for (const { metadata, rules } of roles)
        for (const rule of rules) {
          const words = [...rule.apiGroups, ...rule.resources, ...rule.verbs];
          for (const word of ['*', 'escalate', 'bind', 'impersonate', 'deletecollection'])
            assert.ok(!words.includes(word), `${metadata.name}: ${word}`);
        }
    });
  });

  describe('what guards the operator', () => {
    it('two replicas, a disruption budget, a network policy and a priority class for each program', () => {
      const deployments = installed.filter((it) => it.kind === 'Deployment');
      assert.deepEqual(deployments.map((it) => it.metadata.name).toSorted(), [
        'radondb-controller',
        'radondb-webhook',
      ]);
      for (const { metadata, spec } of deployments) {
        const labels = spec.template.metadata.labels;
        const selects = (selector: Json) =>
          Object.entries(selector.matchLabels).every(([key, value]) => labels[key] === value);
        const guards = (kind: string, selectorOf: (it: Json) => Json) =>
          installed.filter((it) => it.kind === kind && selects(selectorOf(it)));
        assert.equal(spec.replicas, 2, metadata.name);
        assert.equal(
          guards('PodDisruptionBudget', (it) => it.spec.selector).length,
          1,
          metadata.name,
        );
        assert.equal(guards('NetworkPolicy', (it) => it.spec.podSelector).length, 1, metadata.name);
        const name = spec.template.spec.priorityClassName;
        assert.ok(
          installed.some((it) => it.kind === 'PriorityClass' && it.metadata.name === name),
          name,
        );
      }
    });

    it('the network policies let in what is served: every port of theirs is a port of the pod', () => {
      for (const { metadata, spec } of installed.filter((it) => it.kind === 'NetworkPolicy')) {
        const deployment = installed.find(
          (it) => it.kind === 'Deployment' && it.metadata.name === metadata.name,
        );
        const ports = deployment.spec.template.spec.containers[0].ports.map((it: Json) => it.name);
        const open = spec.ingress.flatMap((it: Json) => it.ports.map((port: Json) => port.port));
        assert.deepEqual(open.toSorted(), ports.toSorted(), metadata.name);
      }
    });
  });
});

/** `get,list mysqlclusters.radondb.com NAME…`: one line a resource. */
function linesOf(rule: Json): string[] {
  const verbs = rule.verbs.toSorted().join();
  const names = rule.resourceNames === undefined ? '' : ` ${rule.resourceNames.join()}`;
  return (rule.apiGroups ?? ['']).flatMap((group: string) =>
    rule.resources.map((it: string) => `${verbs} ${it}${group === '' ? '' : `.${group}`}${names}`),
  );
}

function urlsOf(rule: Json): string[] {
  return rule.nonResourceURLs.map((url: string) => `${rule.verbs.toSorted().join()} ${url}`);
}

/** All objects of a cluster with three members, as the controller makes them. */
function membersObjects(): Json[] {
  const clusterId = '5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11';
  const metadata = { name: 'demo', namespace: 'shop', uid: clusterId };
  const cluster = applyDefaults({
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata,
    spec: {},
  });
  const members = firstMembers({ name: 'demo', namespace: 'shop', clusterId }, 3);
  const model = modelOf({
    cluster,
    persisted: { clusterId, members, readers: null, bootstrap: true, defaultsVersion: 2 },
    secrets: { tls: 'digest', credentials: 'digest' },
    operator: {
      ...{ agentImage: 'radondb/mysql-agent:1', namespace: OPERATOR },
      mysqlImages: { '9.7': 'mysql:9.7', '8.4': 'mysql:8.4' },
    },
  });
  return desiredObjects(model).map(({ object }) => object as Json);
}

/** What the StatefulSet controller makes of a template. */
function podOf({ spec }: Json): Json {
  const claims = spec.volumeClaimTemplates.map((it: Json) => ({
    name: it.metadata.name,
    persistentVolumeClaim: { claimName: `${it.metadata.name}-demo-0` },
  }));
  const pod = spec.template.spec;
  return { ...pod, volumes: [...pod.volumes, ...claims] };
}
