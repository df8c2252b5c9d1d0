/** Rewinds after real losses of unsynced data (docs/design/rewind.md#after-a-power-loss). */
import assert from 'node:assert/strict';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { countGtids, isEmptyGtids } from '@radondb/api';
import { BINLOG_INDEX, readLogIndex } from '@radondb/mysql/binlog';
import { logSize } from '@radondb/mysql/server';
import { codeOf } from '@radondb/runtime';
import { forgetRewind } from '../../../agent/src/ha/mysqld/files/rewind.ts';
import { type Random, seededRandom } from '../../checker/random.ts';
import { type Load, VolatilePrimary } from '../../rewind/volatile-primary.ts';
import { KINDS } from '../../rewind/writer.ts';
import { enterMountNamespace } from '../../support/faults/volatile-disk.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { testSeed } from '../../support/seed.ts';

const cannotMount = enterMountNamespace();
const SEED = testSeed('REWIND_SEED');
/** For each series of MySQL. */
const ROUNDS = Number(process.env['POWER_LOSS_ROUNDS'] ?? 20);
const XA = Object.keys(KINDS).filter((kind) => kind.startsWith('XA'));
const ATOMIC = Object.keys(KINDS).filter(
  (kind) => ![...XA, 'MyISAM', 'row of 16 MB'].includes(kind),
);
const RECOVERING = /InnoDB initialization has started/u;
const RESOLVING = /Starting XA crash recovery/u;
const RESOLVED = /Crash recovery finished in InnoDB/u;
/** A start that is interrupted after the rollback can lose the log line that proves it. */
const NO_PROOF = /^failed: crash recovery rolled back/u;
/** XA COMMIT and XA ROLLBACK cannot be undone, and recovery can lose an XA transaction. */
const BECAUSE_OF_XA = /^refused: not-atomic|XA transaction/u;

interface Scenario {
  readonly load?: Partial<Load>;
  /** What happens between the crash and the member's return. */
  readonly next?: (primary: VolatilePrimary, random: Random) => Promise<void>;
  readonly mayClone?: RegExp;
}

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'waiting commits': {},
  'running commits': { load: { hasNoTail: true } },
  'zeros after the tail': {
    next: async ({ layout }, random) => {
      const files = await readLogIndex(layout.data, BINLOG_INDEX);
      await appendFile(files.at(-1), Buffer.alloc(random.integer(1, 8192)));
    },
  },
  'again in the rewind': { next: interruptRewind },
  'kill, then in the rewind': { load: { keepsPower: true }, next: interruptRewind },
  'again in redo recovery': { next: interruptStart([RECOVERING]), mayClone: NO_PROOF },
  'again after the start': {
    next: async (primary) => {
      if ((await comeBack(primary)) === null) await primary.losePower();
    },
  },
  'again around the rollback': {
    next: interruptStart([RESOLVING, RESOLVED, /ready for connections/u]),
    mayClone: NO_PROOF,
  },
};

async function interruptRewind(primary: VolatilePrimary, random: Random): Promise<void> {
  const stage = random.pick(['evidence', 'intent', 'uuid', 'truncated', 'cut'] as const);
  await primary.losePowerInRewind(stage, random.pick([0, 0, 1, 3]));
}

function interruptStart(lines: readonly RegExp[]): Scenario['next'] {
  return async (primary, random) => {
    if ((await rewind(primary)).kind !== 'refuse')
      await primary.losePowerInStart(random.pick(lines), random.pick([0, 0, 10, 50, 200]));
  };
}

function rewind({ server, beyond }: VolatilePrimary) {
  return server.rewind({ beyond, epoch: 1, reason: 'a power loss' });
}

/** Rewinds and starts mysqld. Returns why the member would clone, or null. */
async function comeBack(primary: VolatilePrimary): Promise<string | null> {
  if (primary.unsound !== null) return `unsound: ${primary.unsound}`;
  const outcome = await rewind(primary);
  if (outcome.kind === 'refuse')
    return outcome.rule === 'rewind-failed' ? `failed: ${outcome.why}` : `refused: ${outcome.rule}`;
  try {
    await primary.start();
  } catch (error) {
    if (codeOf(error) !== 'REWIND_FAILED') throw error;
    return await comeBack(primary);
  }
  return primary.unsound === null ? null : `unsound: ${primary.unsound}`;
}

for (const series of ['9.7', '8.4'] as const) {
  const { installation, skip } = await serverOfSeries(series);
  test(`MySQL ${series} has the rows of its oracle after each power loss`, {
    skip: skip || cannotMount,
  }, async (t) => {
    let primary: VolatilePrimary | null = null;
    t.after(() => primary?.close());
    const counts: Record<string, number> = {};
    const needlessClones: string[] = [];
    let hadXa = false;
    const scenarios = Object.entries(SCENARIOS);
    for (let round = 0; round < ROUNDS; round += 1) {
      if (primary === null) {
        primary = new VolatilePrimary();
        await primary.open(installation);
      }
      const random = seededRandom(SEED).fork(`${series} ${round}`);
      const [name, { load, next, mayClone }] = scenarios[round % scenarios.length];
      const xa = random.next() < 0.25 ? [random.pick(XA)] : [];
      const kinds = [...xa, ...(random.next() < 0.5 ? ATOMIC : random.shuffle(ATOMIC).slice(0, 4))];
      const settings = random.next() < 0.25 ? ['max_binlog_size = 16384'] : [];
      const { serverUuid } = await primary.server.sql.content();
      const void_ = await primary.crashUnderLoad({ random, kinds, settings, ...load });
      await next?.(primary, random);
      const why = await comeBack(primary);
      const result = why ?? (isEmptyGtids(void_) ? 'no tail' : 'rewound');
      const line = `${series}, seed ${SEED}, round ${round} (${[name, ...xa, ...settings].join('; ')}): ${countGtids(void_)} void, ${result}`;
      if (why === null) {
        await primary.noteState(line);
        if (result === 'rewound')
          assert.notEqual((await primary.server.sql.content()).serverUuid, serverUuid, line);
      } else if (!mayClone?.test(why) && !((hadXa || xa.length > 0) && BECAUSE_OF_XA.test(why)))
        needlessClones.push(line);
      // The next round rolls back what is still prepared, so its binlog has these XIDs too.
      hadXa = xa.length > 0;
      process.stdout.write(`${line}\n`);
      if (why !== null || round === ROUNDS - 1 || (round + 1) % scenarios.length === 0) {
        assert.deepEqual(await primary.differences(), []);
        process.stdout.write(`the rows were equal up to round ${round}\n`);
        await primary.close();
        primary = null;
      }
      const key = result.replaceAll(/\d+/gu, 'N');
      counts[key] = (counts[key] ?? 0) + 1;
    }
    t.diagnostic(JSON.stringify(counts));
    assert.deepEqual(needlessClones, []);
    assert.ok(counts['rewound'] >= ROUNDS / 3, 'too few rounds ended in a rewind');
  });
}

const newest = await serverOfSeries('9.7');
const skip = newest.skip || cannotMount;

async function crashWithTail(t: TestContext, load: Partial<Load>): Promise<VolatilePrimary> {
  const primary = new VolatilePrimary();
  t.after(() => primary.close());
  await primary.open(newest.installation);
  const random = seededRandom(SEED);
  await primary.crashUnderLoad({ random, kinds: ['insert'], ...load });
  return primary;
}

test('guard: a start syncs the logs that a killed mysqld left in the page cache', {
  skip,
}, async (t) => {
  // The setting stands for a kill between the write of the binlog and its sync.
  const primary = await crashWithTail(t, { keepsPower: true, settings: ['sync_binlog = 0'] });
  const { binlog } = await primary.server.scan();
  const logFrom = await logSize(primary.layout.log);
  await primary.losePowerInStart(RESOLVED);
  assert.equal(String((await primary.server.scan()).binlog), String(binlog));
  assert.ok((await logSize(primary.layout.log)) >= logFrom);
});

test('guard: a start before the rewind is noticed twice, and rows differ without both', {
  skip,
}, async (t) => {
  const primary = await crashWithTail(t, {});
  const { layout } = primary;
  const binlog = (await readLogIndex(layout.data, BINLOG_INDEX)).at(-1);
  const files = [layout.startsFile, binlog, `${layout.data}/${BINLOG_INDEX}`];
  const before = await Promise.all(files.map((file) => readFile(file)));
  await primary.losePowerInStart(RESOLVED);
  // mysqld may have been fast enough to create its next binlog file.
  assert.match(await comeBack(primary), /^refused: (started-since-crash|before-last-file)/u);

  // As if the power loss had removed every trace of that start.
  for (const [index, file] of files.entries()) await writeFile(file, before[index]);
  assert.match(await comeBack(primary), /^failed: /u);

  await forgetRewind(layout);
  await primary.start();
  await primary.noteState('without guards');
  assert.match((await primary.differences()).join('\n'), /only here: row trial\.t/u);
});
