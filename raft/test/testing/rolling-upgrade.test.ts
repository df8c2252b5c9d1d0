/** Simulates rolling upgrades, with all faults, from earlier commits of this package. */
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { it, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { RawNode } from '@radondb/raft/core';
import { decodeMessage, encodeMessage } from '@radondb/raft/node';
import { type CoreVersion, simulate } from '@radondb/raft/testing';

const run = promisify(execFile);
const ROOT = path.join(import.meta.dirname, '../../..');
const SEEDS = Number(process.env['UPGRADE_SEEDS'] ?? 12);

const LAST_RELEASE = ['decc9698', '0.6.0'] as const;
/** The long tier adds these. */
const OLDER = [
  ['f61e8754', '0.5.0'],
  ['9b2771f1', '0.4.0'],
  ['55d13a90', '0.3.0'],
  ['5f31d25e', '0.2.0'],
  ['ec32ceb4', 'the later build of 0.1.0'],
  ['430f9bd', 'the earlier build of 0.1.0'],
  ['2b9cca8', 'eight messages a batch, log of format 1'],
  ['4187a6c', 'refused votes tell nothing of commits'],
] as const;
const EARLIER = process.env['UPGRADE_FROM'] === 'all' ? [LAST_RELEASE, ...OLDER] : [LAST_RELEASE];

function absent(commit: string): string | false {
  try {
    execFileSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT, stdio: 'ignore' });
    return false;
  } catch {
    return `commit ${commit} is not here (a shallow clone, or no repository): fetch the history to test upgrades from it`;
  }
}

/** Loads the core and codec of an earlier commit. */
async function versionOf(t: TestContext, commit: string): Promise<CoreVersion> {
  const directory = await mkdtemp(path.join(tmpdir(), 'raft-before-'));
  t.after(() => rm(directory, { recursive: true, force: true }));
  const archive = path.join(directory, 'raft.tar');
  const what = ['raft/src', 'raft/package.json'];
  await run('git', ['archive', '-o', archive, commit, ...what], { cwd: ROOT });
  await run('tar', ['-xf', archive, '-C', directory]);
  const from = (file: string): Promise<unknown> =>
    import(pathToFileURL(path.join(directory, 'raft/src', file)).href);
  const core = (await from('core/index.ts')) as Pick<CoreVersion, 'RawNode'>;
  const wire = (await from('wire/codec.ts')) as Omit<CoreVersion, 'RawNode'>;
  return { ...wire, RawNode: core.RawNode };
}

for (const [commit, difference] of EARLIER) {
  const what = `a cluster is upgraded node by node from ${commit} (${difference}), over ${SEEDS} seeds`;
  it(what, { skip: absent(commit) }, async (t) => {
    const previous = await versionOf(t, commit);
    let committed = 0;
    let crossed = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const result = simulate({ seed, previous, chaosMs: 3000 });
      assert.equal(result.violation?.message, undefined, `seed ${seed}`);
      committed += result.committed;
      crossed += result.crossed;
    }
    t.diagnostic(`${committed} entries committed, ${crossed} messages between versions`);
    assert.ok(committed > SEEDS * 3 && crossed > SEEDS * 10, 'the runs did nothing');
  });
}

it('detects a version that decodes messages differently', () => {
  // This version decodes a rejection as a success.
  const wrong = (bytes: Uint8Array) => ({ ...decodeMessage(bytes), reject: false });
  const previous: CoreVersion = { RawNode, encodeMessage, decodeMessage: wrong };
  const found = Array.from({ length: 50 }, (_, i) => i + 1).find(
    (seed) => simulate({ seed, previous, chaosMs: 3000 }).violation !== null,
  );
  assert.ok(found !== undefined);
});
