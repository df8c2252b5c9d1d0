/** For tests that mount small file systems. The mounts disappear with the test, however it ends. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { it } from 'node:test';

const INSIDE = 'RADONDB_TEST_OWN_MOUNTS';

/** Runs `file` again in its own mount namespace, and there defines its tests with `define`. */
export function withOwnMounts(name: string, file: string, define: () => void): void {
  if (process.env[INSIDE] !== undefined) {
    define();
    return;
  }
  const probe = spawnSync('unshare', ['--mount', 'mount', '-t', 'tmpfs', 'tmpfs', '/mnt']);
  const skip = probe.status !== 0 && 'cannot mount a tmpfs: run as root, with util-linux';
  it(name, { skip }, (t) => {
    const { NODE_TEST_CONTEXT: _, ...env } = process.env;
    const args = ['--mount', process.execPath, '--conditions=@radondb/source', file];
    const options = { env: { ...env, [INSIDE]: '1' }, encoding: 'utf8', timeout: 500_000 } as const;
    const { status, stdout, stderr } = spawnSync('unshare', args, options);
    assert.equal(status, 0, `${stdout}${stderr}`);
    if (/ pass 0$/m.test(stdout)) t.skip('all of its tests were skipped');
    t.diagnostic(stdout);
  });
}
