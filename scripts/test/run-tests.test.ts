import assert from 'node:assert/strict';
import { glob, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { applyFilters, parseArguments } from '../src/testing/arguments.ts';
import { slowestFirst } from '../src/testing/file-times.ts';
import { runTier } from '../src/testing/run-tier.ts';
import { runTestFile, SharedProcess } from '../src/testing/test-process.ts';
import { countRecords, parseRecords, type TestRecord } from '../src/testing/test-record.ts';
import { listTestFiles } from '../src/testing/tiers.ts';
import { aRepository, runIn } from './runner-fixture.ts';

function aRecord(part: Partial<TestRecord>): TestRecord {
  const none = { skip: false, todo: false, failureType: '', error: '' } as const;
  return { outcome: 'pass', type: 'test', name: 'it works', ...none, ...part };
}

test('tests are counted, suites are not, and each skip keeps its reason', () => {
  const counts = countRecords([
    aRecord({}),
    aRecord({ outcome: 'fail', failureType: 'testCodeFailure', error: 'so bad' }),
    aRecord({ skip: 'needs root' }),
    aRecord({ skip: true, name: 'mute' }),
    aRecord({ outcome: 'fail', todo: 'later', name: 'soon' }),
    aRecord({ type: 'suite' }),
    aRecord({ type: 'suite', outcome: 'fail', failureType: 'subtestsFailed' }),
    aRecord({ type: 'suite', outcome: 'fail', failureType: 'hookFailed', name: 'its hook' }),
  ]);
  assert.equal(counts.passed, 1);
  assert.deepEqual(
    counts.failed,
    [
      { name: 'it works', error: 'so bad' },
      { name: 'its hook', error: '' },
    ],
    'a failed hook fails although no test did',
  );
  assert.deepEqual(counts.skipped, [
    { name: 'it works', reason: 'needs root' },
    { name: 'mute', reason: 'no reason given' },
    { name: 'soon', reason: 'TODO later' },
  ]);
});

test('a record that a kill cut off is left out', () => {
  const whole = `${JSON.stringify(aRecord({}))}\n`;
  assert.equal(parseRecords(`${whole}{"outcome":"pa`).length, 1);
});

test('arguments are tiers in their order, filters, and nothing unknown', () => {
  assert.deepEqual(parseArguments([]).tiers, ['unit', 'smoke']);
  assert.deepEqual(parseArguments(['rewind']).tiers, [
    'unit',
    'smoke',
    'integration',
    'chaos',
    'long',
  ]);
  const args = parseArguments(['integration', 'raft/', 'unit', '--verbose']);
  assert.deepEqual(
    [args.tiers, args.filters, args.isVerbose],
    [['unit', 'integration'], ['raft/'], true],
  );
  assert.deepEqual(applyFilters(['raft/test/a.test.ts', 'lib/api/test/a.test.ts'], ['./raft']), [
    'raft/test/a.test.ts',
  ]);
  assert.throws(() => parseArguments(['--fast']), /unknown option --fast/);
});

test('a green run ends with the closing line and 0', async (t) => {
  const root = await aRepository(t, {
    'raft/test/deep/a.test.ts': "test('one', () => {}); test('two', { skip: 'why not' });",
    'test/b.test.ts': "describe('s', () => { test('three', () => {}); });",
    'test/integration/c.test.ts': "test('not in this tier', () => { throw new Error(); });",
  });
  const { code, stdout } = await runIn(root, ['unit']);
  assert.match(stdout, /unit: 2 files, 3 tests: 2 passed, 0 failed, 1 skipped in/);
  assert.match(stdout, /skipped: raft\/test\/deep\/a\.test\.ts › two: why not/);
  assert.match(stdout, /\n2 passed, 0 failed, 1 skipped\n$/);
  assert.equal(code, 0);
});

test('in CI a skipped test fails, unless it is optional', async (t) => {
  const root = await aRepository(t, {
    'test/a.test.ts': `test('one', { skip: 'needs root' }); test('two', { skip: 'optional: x' });
describe('three', { skip: 'no cc' }, () => { test('inside', () => {}); });`,
  });
  const { code, stdout } = await runIn(root, ['unit'], { CI: 'true' });
  assert.match(stdout, /one: a required test was skipped: needs root/);
  assert.match(stdout, /\n0 passed, 2 failed, 1 skipped\n$/);
  assert.equal(code, 1);
});

test('the time of each file is saved, the slowest are printed, and they start first', async (t) => {
  const body = "test('one', () => {});";
  const [a, b] = ['test/smoke/a.test.ts', 'test/smoke/b.test.ts'];
  assert.deepEqual(slowestFirst([a, 'new', b], { [a]: 1, [b]: 2 }), [b, a, 'new']);
  const root = await aRepository(t, {
    'test/a.test.ts': body,
    'test/b.test.ts': body,
    '.build/test-times.json': 'damaged',
  });
  const { stdout } = await runIn(root, ['unit']);
  assert.match(stdout, /slowest files .*\n( +[\d.]+ s {2}test\/[ab]\.test\.ts\n){2}/);
  await runIn(root, ['unit', 'test/a']);
  const times = JSON.parse(await readFile(join(root, '.build/test-times.json'), 'utf8'));
  assert.deepEqual(Object.keys(times).toSorted(), ['test/a.test.ts', 'test/b.test.ts']);
});

test('a failing test, a crash, and a file without tests each fail the run', async (t) => {
  const root = await aRepository(t, {
    'raft/test/a.test.ts': "test('bad', () => { throw new Error('so bad'); });",
    'raft/test/b.test.ts': 'process.exit(7);',
    'raft/test/c.test.ts': '',
    'raft/test/d.test.ts': "import './missing.ts'; test('never', () => {});",
  });
  const { code, stdout } = await runIn(root, ['unit']);
  assert.match(stdout, /failed: raft\/test\/a\.test\.ts\n {4}bad: so bad\n/);
  assert.match(stdout, /failed: raft\/test\/b\.test\.ts: it ended with 7/);
  assert.match(stdout, /failed: raft\/test\/c\.test\.ts: there is not one test in it/);
  assert.match(stdout, /failed: raft\/test\/d\.test\.ts\n.*Cannot find module/);
  assert.match(stdout, /\n0 passed, 4 failed, 0 skipped\n$/);
  assert.equal(code, 1);
});

test('a FileHandle that stays open fails its file, and the output says who opened it', async (t) => {
  const opens = "import { open } from 'node:fs/promises';\ntest('opens', async () => {";
  const root = await aRepository(t, {
    'leaks.ts': `${opens} await open('package.json'); });`,
    'closes.ts': `${opens} await using _ = await open('package.json'); });
test('child processes are not checked', () => { if (/file-leaks/.test(process.execArgv)) throw 1; });`,
  });
  await using shared = new SharedProcess();
  for (const run of [(it) => shared.run(it), (it) => runTestFile(it, join(root, 'logs'))]) {
    const options = { root, timeoutMs: 120_000, signal: t.signal };
    const leaks = await run({ ...options, file: 'leaks.ts' });
    assert.equal(leaks.failed, 1);
    assert.match(leaks.output, /FileHandle of package\.json was not closed\n.*leaks\.ts:3/s);
    assert.equal((await run({ ...options, file: 'closes.ts' })).failed, 0);
  }
});

test('a tier without files fails, and so does a filter that nothing matches', async (t) => {
  const root = await aRepository(t, { 'lib/api/test/a.test.ts': "test('one', () => {});" });
  const empty = await runIn(root, ['integration']);
  assert.match(empty.stdout, /integration: FAILED \(0 files\): there is not one test file/);
  assert.equal(empty.code, 1);
  const nothing = await runIn(root, ['unit', 'no-such-file']);
  assert.match(nothing.stdout, /no test file matches no-such-file/);
  assert.equal(nothing.code, 1);
});

test('without mysqld the run fails, unless only the unit tier was requested', async (t) => {
  const root = await aRepository(t, {
    'test/a.test.ts': `test('may not download', (t) =>
      t.assert.equal(process.env.RADONDB_MYSQL_SOURCES, 'none'));`,
    'test/smoke/a.test.ts': "test('one', () => {});",
  });
  const env = { RADONDB_MYSQLD: join(root, 'nothing'), RADONDB_MYSQL_SOURCES: 'conda' };
  const usual = await runIn(root, [], env);
  assert.match(usual.stdout, /Cannot run the smoke tier: RADONDB_MYSQLD=.* cannot be used/);
  assert.match(usual.stdout, /\n1 passed, 1 failed, 0 skipped\n$/);
  assert.equal(usual.code, 1);
  assert.equal((await runIn(root, ['unit'], env)).code, 0);
});

test('a file that takes too long is killed with its children and has failed', async (t) => {
  const root = await aRepository(t, {
    'a.test.ts': `import { spawn } from 'node:child_process';
test('one', () => {});
test('hangs', async () => {
  console.log('child', spawn('sleep', ['600'], { stdio: 'inherit' }).pid);
  await new Promise((resolve) => setTimeout(resolve, 600_000));
});`,
  });
  const { signal } = new AbortController();
  const options = { root, file: 'a.test.ts', timeoutMs: 1500, signal };
  const result = await runTestFile(options, join(root, 'logs'));
  assert.deepEqual(result.problems, ['it took longer than 1.5 s and was killed']);
  assert.equal(result.failed >= 1, true);
  assert.ok(result.durationMs < 600_000, 'the child held the run up');
});

/** Runs the files in order, and returns each result with the ID of its process. */
async function runShared(t: TestContext, files: Record<string, string>, timeoutMs = 60_000) {
  const bodies = Object.entries(files).map(([file, text]) => [
    file,
    `console.log('pid', process.pid);\n${text}`,
  ]);
  const root = await aRepository(t, Object.fromEntries(bodies));
  await using shared = new SharedProcess();
  const results = [];
  for (const file of Object.keys(files)) {
    const result = await shared.run({ root, file, timeoutMs, signal: t.signal });
    results.push({ ...result, pid: Number(/pid (\d+)/.exec(result.output)?.[1]) });
  }
  return results;
}

test('files share a process, but not their hooks, counts or output', async (t) => {
  const [a, b] = await runShared(t, {
    'a.ts': `test.beforeEach(() => console.log('hook of a'));
test('one', () => { setTimeout(() => console.log('late in a'), 50); });`,
    'b.ts': "test('two', () => {}); test('three', () => {});",
  });
  assert.equal(b.pid, a.pid);
  assert.deepEqual([a.passed, a.failed, b.passed, b.failed], [1, 0, 2, 0]);
  assert.match(a.output, /hook of a.*late in a/s);
  assert.doesNotMatch(b.output, /hook of a|late in a/);
  assert.throws(() => process.kill(a.pid, 0), { code: 'ESRCH' });
});

test('a file that fails in any way or changes the environment is the last of its process', async (t) => {
  const one = "test('one', () => {});";
  const results = await runShared(t, {
    'good.ts': one,
    'bad.ts': "test('bad', () => { throw new Error('so bad'); });",
    'import.ts': `${one} throw new Error('after a test');`,
    'late.ts': "test('one', () => { setTimeout(() => { throw new Error('too late'); }, 50); });",
    'hook.ts': `${one} test.after(() => { throw new Error('in a hook'); });`,
    'env.ts': `${one} process.env.LEFT_BEHIND = '1';`,
    'clean.ts': `${one} if (process.env.LEFT_BEHIND) throw new Error('inherited');`,
  });
  assert.deepEqual(
    results.map(({ failed }) => failed),
    [0, 1, 1, 1, 1, 0, 0],
  );
  assert.equal(new Set(results.map(({ pid }) => pid)).size, 6);
  assert.match(results[1].output, /so bad.*earlier files in this process: good\.ts\n$/s);
  assert.match(results[2].output, /after a test/);
  assert.match(results[3].output, /too late/);
});

test('a file that keeps a shared process alive has failed', async (t) => {
  const leak = "test('one', () => { setInterval(() => {}, 1000); });";
  const [result] = await runShared(t, { 'a.ts': leak }, 1500);
  assert.deepEqual(result.problems, ['it took longer than 1.5 s and was killed']);
});

test('files that start whole clusters run one at a time, after the others', async (t) => {
  const body = (name: string, ms: number) =>
    `test('${name}', async () => { console.log('begin ${name}'); await new Promise((r) => setTimeout(r, ${ms})); console.log('end ${name}'); });`;
  const root = await aRepository(t, {
    'test/integration/cluster/cli-a.test.ts': body('cli-a', 10),
    'test/integration/local/cluster/local-b.test.ts': body('local-b', 10),
    'test/integration/webhook.test.ts': body('webhook', 10),
  });
  const order: string[] = [];
  await runTier({
    ...{ root, tier: 'integration', isVerbose: false, signal: t.signal },
    testRun: { run: root, hasTime: () => true, record: async () => {} },
    files: [
      'test/integration/cluster/cli-a.test.ts',
      'test/integration/local/cluster/local-b.test.ts',
      'test/integration/webhook.test.ts',
    ],
    print: (line) => void order.push(/(cli-a|local-b|webhook)/.exec(line)?.[0] ?? line),
  });
  assert.deepEqual(order, ['webhook', 'cli-a', 'local-b']);
});

test('the directory decides the tier, and a run names the tiers that it left out', async (t) => {
  const body = "test('one', () => {});";
  const root = await aRepository(t, {
    'raft/test/long/seeds.test.ts': body,
    'raft/test/driver/long/a.test.ts': body,
    'test/smoke/a.test.ts': body,
    'test/integration/webhook.test.ts': body,
    'test/long/cluster/pods.test.ts': body,
  });
  assert.deepEqual(await listTestFiles(root, 'integration'), ['test/integration/webhook.test.ts']);
  const long = ['test/long/cluster/pods.test.ts', 'raft/test/long/seeds.test.ts'];
  assert.deepEqual(await listTestFiles(root, 'long'), long);
  assert.deepEqual(await listTestFiles(root, 'smoke'), ['test/smoke/a.test.ts']);
  assert.deepEqual(await listTestFiles(root, 'unit'), ['raft/test/driver/long/a.test.ts']);
  const usual = await runIn(root, ['unit']);
  assert.match(usual.stdout, /not run: .*long \(npm run test:long\)/);
});

test('only a failed file keeps the logs of its clusters', async (t) => {
  const save = `(await import('node:fs')).mkdirSync(process.env.RADONDB_KEEP_LOGS, { recursive: true });`;
  const root = await aRepository(t, {
    'test/long/good.test.ts': `${save} test('a', () => {});`,
    'test/long/bad.test.ts': `${save} test('b', () => { throw new Error('bad'); });`,
  });
  await runIn(root, ['long']);
  const kept = await Array.fromAsync(glob('.build/test-results/**/*.logs', { cwd: root }));
  assert.equal(kept.length, 1);
  assert.match(kept[0], /bad\.test\.ts\.logs$/);
});
