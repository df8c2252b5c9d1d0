/** The manifests and overlays on a real kube-apiserver. gitops-argocd.test.ts covers drift. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { KINDS } from '@radondb/api/crd';
import { parseAllDocuments } from 'yaml';
import type { Json } from '../../integration/controller/api-call.ts';
import { ARGO_MANAGER } from '../../support/argocd/argo-cd.ts';
import { type ControlPlane, startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';
import { kubectl } from '../../support/kube/kubectl.ts';
import { eventually } from '../../support/mysql/mysqld-sandbox.ts';

const MANIFESTS = fileURLToPath(new URL('../../../manifests/', import.meta.url));
const SAMPLES = readdirSync(`${MANIFESTS}samples`).toSorted();
const WITHIN_MS = 120_000;

describe('GitOps on a real kube-apiserver', { skip: await whyNoControlPlane() }, () => {
  let plane: ControlPlane;

  const run = async (args: readonly string[], stdin?: string): Promise<string> => {
    const result = await kubectl(plane, args, stdin === undefined ? {} : { stdin });
    assert.equal(result.code, 0, `kubectl ${args.join(' ')}: ${result.stderr}`);
    return result.stdout;
  };

  before(async () => {
    plane = await startControlPlane({ signal: AbortSignal.timeout(WITHIN_MS) });
  });
  after(async () => {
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
      await eventually('the policy holds', async () => {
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
      const isNamespaced = (rule: Json): boolean =>
        !['namespaces', 'nodes', 'persistentvolumes'].includes(rule.resources[0]);
      assert.deepEqual(here?.rules, everywhere?.rules.filter(isNamespaced));
    });

    it('Argo CD keeps the CRDs of the installation and of its overlay', async () => {
      const { stdout } = await kubectl(plane, ['kustomize', `${MANIFESTS}overlays/argocd`]);
      for (const text of [readFileSync(`${MANIFESTS}install.yaml`, 'utf8'), stdout]) {
        const options = objectsOf(text)
          .filter(({ kind }) => kind === 'CustomResourceDefinition')
          .map(({ metadata }) => metadata.annotations?.['argocd.argoproj.io/sync-options']);
        assert.deepEqual(new Set(options), new Set(['Prune=false,Delete=false']));
      }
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
});

async function assertNoDiff(plane: ControlPlane, args: readonly string[]): Promise<void> {
  const { code, stdout, stderr } = await kubectl(plane, ['diff', ...args]);
  assert.deepEqual([code, stdout, stderr], [0, '', '']);
}

function objectsOf(text: string): Json[] {
  const documents = parseAllDocuments(text);
  return Array.isArray(documents) ? documents.map((it) => it.toJS() as Json) : [];
}

function byId(a: Json, b: Json): number {
  const id = (it: Json): string => `${it.kind}/${it.metadata.namespace ?? ''}/${it.metadata.name}`;
  return id(a) < id(b) ? -1 : 1;
}
