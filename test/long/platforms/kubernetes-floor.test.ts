/** The manifests and the rules of the CRDs on the oldest supported kube-apiserver, from conda-forge. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findOnPath, runCommand } from '@radondb/binaries';
import { userCacheDir } from '@radondb/binaries/cache';
import { run } from '../../integration/crd/applied.ts';
import { describeNamespaceProtection } from '../../integration/crd/namespace-protection.ts';
import { describeKinds } from '../../integration/crd/suite.ts';
import { startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';

const VERSION = '1.30.3';
const PREFIX = join(userCacheDir(process.env), `kubernetes-${VERSION}`);
const SERVER = join(PREFIX, 'bin/kube-apiserver');
const INSTALL = fileURLToPath(new URL('../../../manifests/install.yaml', import.meta.url));

const [micromamba] = await findOnPath('micromamba', process.env);
if (micromamba !== undefined && !existsSync(SERVER)) {
  const packages = [`kubernetes-server=${VERSION}`, `kubernetes-node=${VERSION}`];
  const args = ['create', '-y', '-q', '-p', PREFIX, '-c', 'conda-forge', ...packages];
  const { code, stderr } = await runCommand({ file: micromamba, args });
  assert.equal(code, 0, stderr);
}
process.env['TEST_ASSET_KUBE_APISERVER'] = SERVER;

const skip = existsSync(SERVER) ? await whyNoControlPlane() : 'micromamba is not on PATH';

describeNamespaceProtection(`kube-apiserver ${VERSION}`, skip, true);

describeKinds(`kube-apiserver ${VERSION}`, skip, async () => {
  const plane = await startControlPlane({ signal: AbortSignal.timeout(120_000) });
  try {
    assert.match(await run(plane, ['get', '--raw=/version']), /"minor": "30"/);
    await run(plane, ['create', 'namespace', 'radondb-system']);
    await run(plane, ['apply', '--dry-run=server', '-f', INSTALL]);
    return plane;
  } catch (error) {
    await plane.stop();
    throw error;
  }
});
