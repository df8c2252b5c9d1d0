// The outages when the primary is lost one second after a large statement. See README.md.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { CURRENT_ROOT, releasedRoot } from '../../test/compatibility/released.ts';
import { type CleanUps, runAndCleanUp } from '../load/subjects.ts';
import { type Result, runCase } from './backlog-case.ts';
import { LARGE_STATEMENTS } from './large-statements.ts';

const { values } = parseArgs({
  options: {
    cases: { type: 'string', default: 'crash,freeze' },
    release: { type: 'string' },
    rows: { type: 'string', default: '1000000' },
    megabytes: { type: 'string', default: '500' },
    'index-seconds': { type: 'string', default: '30' },
    hog: { type: 'boolean', default: false },
    hogs: { type: 'string', default: String(2 * availableParallelism()) },
    'sync-ms': { type: 'string', default: '0' },
    limit: { type: 'string', default: '300' },
    stable: { type: 'string', default: '10' },
    logs: { type: 'string', default: join(CURRENT_ROOT, '.build/backlog') },
  },
});

const CASES = Object.keys(LARGE_STATEMENTS).flatMap((statement) =>
  ['crash', 'freeze'].map((fault) => ({ name: `${statement}-${fault}`, statement, fault })),
);

const print = (cells: readonly string[]): void =>
  void process.stdout.write(`| ${cells.join(' | ')} |\n`);
const seconds = (ms?: number | null): string =>
  typeof ms === 'number' ? `${(ms / 1_000).toFixed(1)} s` : 'none';

const COLUMNS: Readonly<Record<string, (result: Result) => string>> = {
  Statement: ({ statementMs }) => seconds(statementMs),
  'No writes': ({ writes, isStable }) =>
    `${isStable ? '' : 'at least '}${seconds(writes.outageMs)}`,
  'First write': ({ writes }) => seconds(writes.firstMs),
  'No reads': ({ reads }) => seconds(reads.longestPauseMs),
  Recorded: ({ recordedMs }) => seconds(recordedMs),
  Elections: ({ elections }) => String(elections),
  Elected: ({ elected, former }) =>
    elected.map((name) => (name === former ? 'former primary' : name)).join(', '),
  Restart: ({ restart }) =>
    restart ? `${seconds(restart.tookMs)}, up at ${seconds(restart.upAtMs)}` : 'none',
  Lost: ({ lost, acknowledged }) => (lost === null ? 'not checked' : `${lost} of ${acknowledged}`),
  Load: ({ load }) => load.map((it) => it.toFixed(1)).join(' to '),
  Setup: ({ setupMs }) => seconds(setupMs),
};

function numberOf(option: keyof typeof values): number {
  const value = Number(values[option]);
  assert.ok(value >= 0, `--${option} must be a number, not ${values[option]}`);
  return value;
}

async function rootOf(release?: string): Promise<string> {
  if (release === undefined) return CURRENT_ROOT;
  const args = ['-C', CURRENT_ROOT, 'rev-parse', '--verify', `${release}^{commit}`];
  return await releasedRoot(execFileSync('git', args, { encoding: 'utf8' }).trim());
}

function selectedCases() {
  const selected = values.cases.split(',').flatMap((word) => {
    const found = CASES.filter((it) => Object.values(it).includes(word));
    assert.ok(
      found.length > 0,
      `unknown case ${word}; use ${CASES.map((it) => it.name).join(', ')}`,
    );
    return found;
  });
  return [...new Set(selected)];
}

async function benchmark(cleanUps: CleanUps): Promise<void> {
  const cases = selectedCases();
  const settings = {
    rows: numberOf('rows'),
    megabytes: numberOf('megabytes'),
    indexSeconds: numberOf('index-seconds'),
    hogs: values.hog ? numberOf('hogs') : 0,
    syncMs: numberOf('sync-ms'),
    limitMs: numberOf('limit') * 1_000,
    stableMs: numberOf('stable') * 1_000,
    root: await rootOf(values.release),
  };
  const head = ['Case', ...Object.keys(COLUMNS)];
  print(head);
  print(head.map(() => '---'));
  for (const { name, ...which } of cases) {
    await using stack = new AsyncDisposableStack();
    cleanUps.push(() => stack.disposeAsync());
    try {
      const logs = resolve(values.logs, name);
      const result = await runCase({ ...settings, ...which, logs }, stack);
      print([name, ...Object.values(COLUMNS).map((cell) => cell(result))]);
      if (result.lost > 0) process.exitCode = 1;
    } catch (error) {
      process.stderr.write(`${name} failed: ${error.stack}\n`);
      process.exitCode = 1;
    }
  }
}

await runAndCleanUp(benchmark);
