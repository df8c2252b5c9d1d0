/** The protection of namespaces, on an API server whose webhook is down and that has no controller. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { type ControlPlane, startControlPlane } from '../../support/kube/control-plane.ts';
import { type KubectlResult, kubectl } from '../../support/kube/kubectl.ts';
import { eventually } from '../../support/wait.ts';
import {
  apply,
  applyKinds,
  mustSucceed,
  registrationAt,
} from '../../support/webhook/registered.ts';

const MANIFESTS = fileURLToPath(new URL('../../../manifests/', import.meta.url));
const POLICIES = ['namespace-policy', 'webhook-deletion-policy']
  .map((it) => `${MANIFESTS}base/${it}.yaml`)
  .join();
/** The API server looks for a new parameter kind every 30 s, and retries its watch within 60 s. */
const WITHIN_MS = 120_000;
/** Nothing listens on this port of the loopback address. */
const STOPPED_WEBHOOK_PORT = 1;

/** @param hasReinstall also uninstalls and installs everything, which waits for the API server's timers */
export function describeNamespaceProtection(
  server: string,
  skip: string | false,
  hasReinstall: boolean,
): void {
  describe(`the namespace of a protected cluster on ${server}`, { skip }, () => {
    let plane: ControlPlane;
    const run = (...args: string[]): Promise<string> => mustSucceed(plane, args);
    const tryToDelete = (namespace: string): Promise<KubectlResult> =>
      kubectl(plane, ['delete', 'namespace', namespace, '--dry-run=server']);
    const patch = (namespace: string, name: string, value: object): Promise<KubectlResult> =>
      kubectl(plane, [
        'patch',
        'myc',
        name,
        '-n',
        namespace,
        '--type=merge',
        '-p',
        JSON.stringify(value),
      ]);
    const refusal = async (namespace: string): Promise<string> => {
      let last = '';
      const isRefused = async (): Promise<boolean> => {
        const { code, stderr } = await tryToDelete(namespace);
        last = stderr;
        return code === 1;
      };
      await eventually(`${namespace} is protected`, isRefused, { withinMs: WITHIN_MS });
      return last;
    };
    const becomesDeletable = (namespace: string): Promise<unknown> =>
      eventually(
        `${namespace} is deletable`,
        async () => (await tryToDelete(namespace)).code === 0,
        {
          withinMs: WITHIN_MS,
        },
      );
    const create = async (namespace: string, name: string, spec: object, more = {}) => {
      const metadata = { name, namespace, ...more };
      const cluster = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata, spec };
      await mustSucceed(plane, ['create', '-f', '-'], JSON.stringify(cluster));
    };
    /**
     * The API server fills the cache of a kind when it is first listed, which the controller does in an installation.
     * With an empty cache, the cleanup of a deleted CRD fails, and its next attempt can be five minutes later.
     */
    const deleteCrds = async (): Promise<void> => {
      const kinds = await run('get', 'crd', '-o', 'jsonpath={.items[*].metadata.name}');
      await run('get', kinds.replaceAll(' ', ','), '--all-namespaces');
      await run('delete', 'crd', '--all');
    };
    const PROTECTED = { deletionProtection: true };
    const LIFTED = { spec: { deletionProtection: false } };

    before(async () => {
      plane = await startControlPlane({ signal: AbortSignal.timeout(WITHIN_MS) });
      await applyKinds(plane);
      for (const name of ['shop', 'several', 'plain', 'empty', 'going', 'doomed', 'databases'])
        await run('create', 'namespace', name);
      await create('shop', 'orders', { ...PROTECTED, mysql: { config: { max_connections: 200 } } });
      await create('several', 'a', {});
      await create('several', 'b', PROTECTED);
      await create('several', 'c', PROTECTED);
      await create('plain', 'orders', {});
      await create('databases', 'orders', PROTECTED);
      await create('doomed', 'orders', PROTECTED);
      await create('going', 'orders', PROTECTED, { finalizers: ['example.com/hold'] });
      await run('delete', 'myc', 'orders', '-n', 'going', '--wait=false');
      await run('delete', 'namespace', 'doomed', '--wait=false');
      // The clusters exist already, as after an upgrade of the operator.
      await run('apply', '-f', POLICIES);
      await apply(plane, await registrationAt(STOPPED_WEBHOOK_PORT));
    });
    after(() => plane?.stop());

    it('cannot be deleted, and the refusal names the cluster and the remedy', async () => {
      await refusal('shop');
      const { code, stderr } = await kubectl(plane, ['delete', 'ns', 'shop', '--wait=false']);
      assert.equal(code, 1);
      assert.match(stderr, /\(Forbidden\).*MysqlCluster "orders".*spec\.deletionProtection/);
      assert.match(stderr, /kubectl patch myc orders -n shop /);
      assert.equal(await run('get', 'ns', 'shop', '-o', 'jsonpath={.status.phase}'), 'Active');
    });

    it('leaves other namespaces deletable', async () => {
      for (const name of ['plain', 'empty']) await run('delete', 'ns', name, '--wait=false');
    });

    it('does not protect what is already being deleted', async () => {
      for (const name of ['going', 'doomed']) await run('delete', 'ns', name, '--wait=false');
    });

    it('is lifted without the webhook, for each cluster in turn', async () => {
      assert.match(await refusal('several'), /MysqlCluster "[bc]"/);
      assert.equal((await patch('several', 'b', LIFTED)).stderr, '');
      await eventually('the other cluster is named', async () =>
        (await refusal('several')).includes('MysqlCluster "c"'),
      );
      assert.equal(
        (await patch('several', 'c', { spec: { deletionProtection: null } })).stderr,
        '',
      );
      await becomesDeletable('several');
      assert.equal((await patch('several', 'a', { spec: PROTECTED })).stderr, '');
      assert.match(await refusal('several'), /MysqlCluster "a"/);
    });

    it('lets no other change past the stopped webhook', async () => {
      for (const change of [
        { replicas: 5 },
        { readOnly: true },
        { mysql: { config: { max_connections: 300 } } },
        { mysql: { config: null } },
        { mysql: null },
      ]) {
        const { stderr } = await patch('shop', 'orders', { spec: { ...LIFTED.spec, ...change } });
        assert.match(stderr, /failed calling webhook/, JSON.stringify(change));
      }
    });

    it('applies only to its own namespace in a limited installation', async () => {
      const all = await run('kustomize', `${MANIFESTS}overlays/namespaced`);
      const bindings = all.split(/^---\n/m).filter((it) => /^kind: \w+PolicyBinding$/m.test(it));
      await mustSucceed(plane, ['apply', '-f', '-'], bindings.join('---\n'));
      await becomesDeletable('shop');
      assert.match(await refusal('databases'), /MysqlCluster "orders"/);
    });

    if (!hasReinstall) return;

    it('blocks nothing without the CRDs, and protects again after a new installation', async () => {
      await run('delete', 'validatingwebhookconfiguration,mutatingwebhookconfiguration', '--all');
      await run('apply', '-f', POLICIES);
      await refusal('shop');
      await patch('going', 'orders', { metadata: { finalizers: null } });
      await run('annotate', 'crd', '--all', 'radondb.com/allow-deletion=true');
      await deleteCrds();
      await becomesDeletable('shop');
      await applyKinds(plane);
      await create('shop', 'again', PROTECTED);
      assert.match(await refusal('shop'), /MysqlCluster "again"/);
      assert.equal((await tryToDelete('databases')).code, 0);
    });

    it('blocks nothing if the policy is installed before the CRDs, and protects after them', async () => {
      await run('delete', '-f', POLICIES);
      await becomesDeletable('shop');
      await deleteCrds();
      await run('apply', '-f', POLICIES);
      // The policy for CRDs was applied last, so it shows when all of them hold.
      await run('apply', '--server-side', '-f', `${MANIFESTS}crds/backups.yaml`);
      const probe = ['delete', 'crd', 'backups.radondb.com', '--dry-run=server'];
      await eventually('the policies hold', async () => (await kubectl(plane, probe)).code === 1);
      assert.equal((await tryToDelete('shop')).code, 0);
      await applyKinds(plane);
      await create('shop', 'third', PROTECTED);
      assert.match(await refusal('shop'), /MysqlCluster "third"/);
    });
  });
}
