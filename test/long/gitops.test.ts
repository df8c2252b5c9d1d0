/**
 * GitOps on a real kube-apiserver: what is in the repository can be installed as it is, and every sample that was applied differs from
 * nothing, in each way that Argo CD looks, before the controller has worked on it and after.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { KINDS } from '@radondb/api/crd';
import { parseAllDocuments } from 'yaml';
import { apiCall, type Json } from '../integration/controller/api-call.ts';
import {
  type ControllerProcess,
  startController,
} from '../integration/controller/controller-process.ts';
import { FakeNodes } from '../integration/controller/fake-nodes.ts';
import { readCustomization } from '../support/argocd/customizations.ts';
import {
  ARGO_MANAGER,
  clientSideDifference,
  serverSideDifference,
} from '../support/argocd/differences.ts';
import { runLua } from '../support/argocd/lua-vm.ts';
import { type ControlPlane, startControlPlane } from '../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../support/kube/find.ts';
import { kubectl } from '../support/kube/kubectl.ts';
import { type RegisteredWebhook, registerWebhook } from '../support/webhook/registered.ts';

const MANIFESTS = fileURLToPath(new URL('../../manifests/', import.meta.url));
const SAMPLES = readdirSync(`${MANIFESTS}samples`).toSorted();
const WITHIN_MS = 120_000;
const APPLIED_BY = ['client', 'server'] as const;
type AppliedBy = (typeof APPLIED_BY)[number];

describe('GitOps on a real kube-apiserver', { skip: await whyNoControlPlane() }, () => {
  let plane: ControlPlane;
  let webhook: RegisteredWebhook | undefined;
  let controller: ControllerProcess | undefined;
  const nodes: FakeNodes[] = [];

  const run = async (args: readonly string[], stdin?: string): Promise<string> => {
    const result = await kubectl(plane, args, stdin === undefined ? {} : { stdin });
    assert.equal(result.code, 0, `kubectl ${args.join(' ')}: ${result.stderr}`);
    return result.stdout;
  };
  const until = async (what: string, holds: () => Promise<boolean>): Promise<void> => {
    const end = performance.now() + WITHIN_MS;
    while (!(await holds())) {
      const told = nodes.flatMap(({ happened }) => happened.slice(-5)).join('\n');
      if (performance.now() > end)
        assert.fail(`never: ${what}\n${told}\n${controller?.log().slice(-3_000)}`);
      await sleep(100);
    }
  };

  before(async () => {
    plane = await startControlPlane({ signal: AbortSignal.timeout(WITHIN_MS) });
  });
  after(async () => {
    await controller?.kill('SIGKILL');
    for (const it of nodes) await it.end();
    await webhook?.close(0);
    await plane?.stop();
  });

  describe('the manifests', () => {
    it('install.yaml is taken by plain kubectl apply, and differs from nothing after that', async () => {
      const install = ['-f', `${MANIFESTS}install.yaml`];
      const told = (await run(['apply', ...install])).trim().split('\n');
      assert.ok(told.length > 20, `${told.length} objects`);
      await assertNoDiff(plane, install);
      const as = ['--server-side', '--force-conflicts', `--field-manager=${ARGO_MANAGER}`];
      await assertNoDiff(plane, [...as, ...install]);
    });

    it('to delete install.yaml is refused for the kinds, with which every cluster would go', async () => {
      const remove = ['delete', '--dry-run=server', '-f', `${MANIFESTS}install.yaml`];
      let told = { stdout: '', stderr: '' };
      // The API server knows a policy some moments after it was applied.
      await until('the policy holds', async () => {
        told = await kubectl(plane, remove);
        return told.stderr.includes('radondb-kinds-protection');
      });
      for (const { plural } of KINDS) assert.ok(told.stderr.includes(`"${plural}.radondb.com"`));
      assert.doesNotMatch(told.stdout, /customresourcedefinition/);
      assert.match(told.stdout, /"radondb-controller" deleted/);
    });

    it('install.yaml is what kubectl kustomize makes of the folder', async () => {
      const built = objectsOf(await run(['kustomize', MANIFESTS]));
      const shipped = objectsOf(readFileSync(`${MANIFESTS}install.yaml`, 'utf8'));
      assert.deepEqual(shipped.toSorted(byId), built.toSorted(byId));
    });

    for (const overlay of readdirSync(`${MANIFESTS}overlays`)) {
      it(`overlays/${overlay} is built and taken`, async () => {
        const objects = objectsOf(await run(['kustomize', `${MANIFESTS}overlays/${overlay}`]));
        // cert-manager's own kinds are not here.
        const known = objects.filter(({ apiVersion }) => apiVersion !== 'cert-manager.io/v1');
        for (const { kind, metadata } of known) {
          if (kind !== 'Namespace' || metadata.name === 'radondb-system') continue;
          await run(['create', 'namespace', metadata.name]);
        }
        const text = known.map((it) => JSON.stringify(it)).join('\n');
        const args = ['--server-side', '--force-conflicts', '--dry-run=server', '-f', '-'];
        await run(['apply', ...args], text);
        const overlaid = objects.map((it) => `${it.kind}/${it.metadata.name}`);
        assert.ok(overlaid.includes('Deployment/radondb-controller'), overlaid.join());
        assert.equal(overlaid.includes('Deployment/radondb-webhook'), overlay !== 'no-webhook');
      });
    }

    it('of one namespace the controller may do there what it may do everywhere', async () => {
      const everywhere = objectsOf(await run(['kustomize', MANIFESTS])).find(
        (it) => it.kind === 'ClusterRole' && it.metadata.name === 'radondb-controller',
      );
      const here = objectsOf(await run(['kustomize', `${MANIFESTS}overlays/namespaced`])).find(
        (it) => it.kind === 'Role' && it.metadata.namespace === 'databases',
      );
      const isNotOfNamespaces = (rule: Json): boolean => !rule.resources.includes('namespaces');
      assert.deepEqual(here?.rules, everywhere?.rules.filter(isNotOfNamespaces));
    });

    it('clusters come before their accounts, and no manifest has a caBundle', () => {
      for (const file of SAMPLES) {
        for (const { kind, metadata } of objectsOf(
          readFileSync(`${MANIFESTS}samples/${file}`, 'utf8'),
        )) {
          const wave = metadata.annotations?.['argocd.argoproj.io/sync-wave'] ?? '0';
          assert.equal(wave, kind === 'MysqlCluster' ? '0' : '1', `${file}: ${metadata.name}`);
        }
      }
      assert.doesNotMatch(readFileSync(`${MANIFESTS}install.yaml`, 'utf8'), /caBundle:/);
    });
  });

  describe('no sample drifts', () => {
    before(async () => {
      // They point to a Service that nobody is behind here.
      const configurations = 'validatingwebhookconfiguration,mutatingwebhookconfiguration';
      await run(['delete', configurations, 'radondb-webhook', '--ignore-not-found']);
      const policies = 'validatingadmissionpolicy,validatingadmissionpolicybinding';
      for (const name of ['radondb-deletion-protection', 'radondb-kinds-protection'])
        await run(['delete', policies, name, '--ignore-not-found']);
      webhook = await registerWebhook(plane);
      for (const by of APPLIED_BY) {
        await run(['create', 'namespace', by]);
        for (const name of ['orders', 'reports']) {
          const secret = ['create', '-n', by, 'secret', 'generic', name];
          await run([...secret, '--from-literal=password=a-password-of-the-test']);
        }
        const how = by === 'client' ? [] : ['--server-side', `--field-manager=${ARGO_MANAGER}`];
        await run(['apply', ...how, '-n', by, '-f', `${MANIFESTS}samples`]);
      }
    });

    describe('before the controller', () => {
      describeNoDrift(() => plane);
    });

    describe('after the controller', () => {
      before(async () => {
        const token = await run(['create', 'token', '-n', 'radondb-system', 'radondb-controller']);
        const kubeconfig = await plane.kubeconfigFor({ token: token.trim() });
        // The webhook of this test has its own certificate.
        controller = startController(kubeconfig, { RADONDB_WEBHOOK_CERTIFICATES: 'external' });
        for (const by of APPLIED_BY) {
          const node = new FakeNodes(plane, by);
          node.accounts = async () =>
            await Promise.resolve({
              ...{ done: true, changes: [], problems: [], oldPasswordUntilMs: null },
            });
          node.start();
          nodes.push(node);
        }
        for (const by of APPLIED_BY) {
          for (const object of objectsIn(SAMPLES).filter(canBeReady))
            await until(`${by}: ${object.kind} ${object.metadata.name} is Ready`, async () => {
              const { status, metadata } = await liveOf(plane, by, object);
              const ready = status?.conditions?.find((it: Json) => it.type === 'Ready');
              return status?.observedGeneration === metadata.generation && ready?.status === 'True';
            });
        }
      });
      describeNoDrift(() => plane);

      it('in Argo CD every one is Healthy', async () => {
        for (const by of APPLIED_BY) {
          for (const object of objectsIn(SAMPLES).filter(canBeReady)) {
            const { health } = readCustomization(object.kind);
            const live = await liveOf(plane, by, object);
            const found = (await runLua(health, { object: live, now: 0 })) as { status: string };
            assert.equal(found.status, 'Healthy', `${by}: ${JSON.stringify(found)}`);
          }
        }
      });
    });

    describe('after actions of Argo CD', () => {
      before(async () => {
        const { actionScript } = readCustomization('MysqlCluster');
        for (const by of APPLIED_BY) {
          const demo = { kind: 'MysqlCluster', metadata: { name: 'demo' } } as Json;
          for (const action of ['switchover', 'restart', 'pause', 'resume']) {
            const live = await liveOf(plane, by, demo);
            const now = Math.floor(Date.now() / 1_000);
            const wanted = (await runLua(actionScript(action), { object: live, now })) as Json;
            // Argo CD sends what the script has changed.
            const patch = { metadata: { annotations: wanted.metadata.annotations ?? null } };
            const spec = action === 'pause' || action === 'resume' ? wanted.spec : {};
            await apiCall(plane, 'PATCH', pathOf(by, demo), { ...patch, spec });
            // A restart that is asked for in the same moment goes first, and the switchover is refused.
            if (action === 'switchover')
              await until(`${by}: switched over`, async () => {
                const { status } = await liveOf(plane, by, demo);
                return (status?.operations ?? []).some((it: Json) => it.state === 'Done');
              });
          }
        }
        for (const by of APPLIED_BY) {
          await until(`${by}: what was asked for is done, and nothing more is to do`, async () => {
            const { status } = await liveOf(plane, by, {
              kind: 'MysqlCluster',
              metadata: { name: 'demo' },
            });
            const done = (status?.operations ?? []).filter((it: Json) => it.state === 'Done');
            const names = done.map((it: Json) => it.operation).toSorted();
            const holds = (type: string): string =>
              status?.conditions?.find((it: Json) => it.type === type)?.status;
            return (
              names.join() === 'restart,switchover' &&
              holds('Reconciling') === 'False' &&
              holds('ConfigApplied') === 'True'
            );
          });
        }
      });
      describeNoDrift(() => plane);
    });
  });
});

/** A standby needs a link, which the simulated agents do not have. */
function canBeReady({ spec }: Json): boolean {
  return spec?.sites?.active === spec?.sites?.self;
}

function describeNoDrift(plane: () => ControlPlane): void {
  for (const file of SAMPLES) {
    const sample = `${MANIFESTS}samples/${file}`;
    it(`${file}: client-side`, async () => {
      await assertNoDiff(plane(), ['-n', 'client', '-f', sample]);
      for (const object of objectsIn([file])) {
        const live = await liveOf(plane(), 'client', object);
        assert.equal(clientSideDifference(object, live), null);
      }
    });

    it(`${file}: server-side`, async () => {
      const as = ['--server-side', `--field-manager=${ARGO_MANAGER}`];
      await assertNoDiff(plane(), [...as, '-n', 'server', '-f', sample]);
    });

    for (const by of APPLIED_BY) {
      it(`${file}: server-side diff of what a ${by} applied`, async () => {
        for (const object of objectsIn([file])) {
          const live = await liveOf(plane(), by, object);
          const query = `fieldManager=${ARGO_MANAGER}&force=true&dryRun=All`;
          const predicted = await apiCall(
            plane(),
            'PATCH',
            `${pathOf(by, object)}?${query}`,
            object,
            'application/apply-patch+yaml',
          );
          assert.deepEqual(serverSideDifference(predicted, live), []);
        }
      });
    }
  }
}

async function assertNoDiff(plane: ControlPlane, args: readonly string[]): Promise<void> {
  const { code, stdout, stderr } = await kubectl(plane, ['diff', ...args]);
  assert.deepEqual([code, stdout, stderr], [0, '', '']);
}

async function liveOf(plane: ControlPlane, namespace: AppliedBy, object: Json): Promise<Json> {
  const live = await apiCall(plane, 'GET', pathOf(namespace, object));
  assert.ok(live !== null, `${object.kind} ${object.metadata.name} is not there`);
  return live;
}

function pathOf(namespace: AppliedBy, { kind, metadata }: Json): string {
  const plural = KINDS.find((it) => it.kind === kind)?.plural;
  return `/apis/radondb.com/v1/namespaces/${namespace}/${plural}/${metadata.name}`;
}

function objectsIn(files: readonly string[]): readonly Json[] {
  return files.flatMap((file) => objectsOf(readFileSync(`${MANIFESTS}samples/${file}`, 'utf8')));
}

function objectsOf(text: string): Json[] {
  const documents = parseAllDocuments(text);
  return Array.isArray(documents) ? documents.map((it) => it.toJS() as Json) : [];
}

function byId(a: Json, b: Json): number {
  const id = (it: Json): string => `${it.kind}/${it.metadata.namespace ?? ''}/${it.metadata.name}`;
  return id(a) < id(b) ? -1 : 1;
}
