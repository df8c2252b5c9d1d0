// `npm run rewind -- [--kills 500] [--seed N] [--minutes M]`: kills a primary again and again at every stage of commit; see README.md.
import { randomInt } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { parseArgs } from 'node:util';
import { countGtids } from '@radondb/api';
import { percentile } from '@radondb/mysql/checker';
import { type Random, seededRandom } from '../checker/random.ts';
import { findRealMysqld, openMysqldSandbox } from '../support/mysql/mysqld-sandbox.ts';
import { RewindPair, type Trial } from './pair.ts';
import { KINDS } from './writer.ts';

const { values } = parseArgs({
  options: {
    kills: { type: 'string', default: '500' },
    seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
    minutes: { type: 'string', default: '600' },
    json: { type: 'string' },
    rare: { type: 'string', default: '0.15' },
  },
});
/** They end in something that InnoDB does not roll back. */
const RARE = ['MyISAM', 'XA and commit', 'XA and rollback'];
const kills = Number(values.kills);
const seed = Number(values.seed);
/** How often each of RARE takes part. */
const rare = Number(values.rare);
const until = performance.now() + Number(values.minutes) * 60_000;
const print = (text: string): void => void process.stdout.write(`${text}\n`);

const found = await findRealMysqld();
if ('reason' in found) throw new Error(found.reason);
print(`rewind: ${kills} kills, seed ${seed}`);
const sandbox = await openMysqldSandbox(found.installation);
let isStopped = false;
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => (isStopped = true));
const trials: Trial[] = [];
const failures: string[] = [];
let pair: RewindPair | null = null;
try {
  pair = await RewindPair.open(sandbox);
  for (let kill = 0; kill < kills && !isStopped && performance.now() < until; kill += 1) {
    const random = seededRandom(seed).fork(`kill ${kill}`);
    const trial = await pair.trial({
      random,
      name: `k${kill}`,
      writers: random.integer(1, 12),
      kinds: kindsOf(random),
      calmMs: random.integer(20, 250),
      doubtMs: random.pick([0, 0, 1, 3, 10, 40]),
      stopsAcknowledging: random.next() < 0.85,
      orderedCommits: random.next() < 0.8,
    });
    trials.push(trial);
    for (const line of trial.differs) failures.push(`kill ${kill} of seed ${seed}: ${line}`);
    print(line(kill, trial));
    if (trial.differs.length > 0) {
      print(await pair.describe());
      break;
    }
  }
} catch (error) {
  failures.push(
    `seed ${seed}, after ${trials.length} kills: ${error instanceof Error ? error.stack : String(error)}`,
  );
  if (pair !== null) print(await pair.describe());
} finally {
  await sandbox.close();
}
const tails = trials.filter((t) => countGtids(t.void_) > 0);
const cut = tails.filter((t) => t.outcome.kind === 'cut' && t.notExact === null);
const by = new Map<string, number>();
for (const { outcome } of tails)
  if (outcome.kind === 'refuse') by.set(outcome.rule, (by.get(outcome.rule) ?? 0) + 1);
const summary = {
  seed,
  kills: trials.length,
  tails: tails.length,
  voidTransactions: tails.reduce((sum, t) => sum + countGtids(t.void_), 0),
  longestTail: Math.max(0, ...tails.map((t) => countGtids(t.void_))),
  rewound: cut.length,
  refused: Object.fromEntries(by),
  notExact: tails.flatMap((t) => t.notExact ?? []),
  noticedLate: trials.flatMap((t) => t.noticedLate ?? []),
  msToStarted: spread(cut.map((t) => t.rewindMs)),
  msToVoter: spread(cut.map((t) => t.rewindMs + t.followMs)),
  failures,
};
print(JSON.stringify(summary, null, 1));
if (values.json !== undefined)
  await writeFile(values.json, `${JSON.stringify(summary, null, 1)}\n`);
process.exitCode = failures.length > 0 ? 1 : 0;

/** All kinds, or few of them, so that each is often the last. A tail with one of RARE is refused and costs a clone. */
function kindsOf(random: Random): readonly string[] {
  const kinds = Object.keys(KINDS).filter((kind) => !RARE.includes(kind) || random.next() < rare);
  return random.next() < 0.5 ? kinds : random.shuffle(kinds).slice(0, 4);
}

function spread(ms: readonly number[]) {
  const at = (share: number): number => Math.round(percentile(ms, share) ?? 0);
  return { n: ms.length, p50: at(0.5), p99: at(0.99), max: at(1) };
}

function line(kill: number, trial: Trial): string {
  const { void_, outcome, notExact, noticedLate, rewindMs, followMs } = trial;
  const what = outcome.kind === 'refuse' ? `refused: ${outcome.rule}` : outcome.kind;
  return `${kill} void ${countGtids(void_)}, ${what}${notExact === null ? '' : `, not exact: ${notExact}`}${noticedLate === null ? '' : `, noticed late: ${noticedLate}`}, ${Math.round(rewindMs)} + ${Math.round(followMs)} ms`;
}
