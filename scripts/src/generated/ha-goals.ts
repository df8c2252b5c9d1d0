/** How long writes may be away, and whether the run `goals` kept to it; for members with a gigabyte the run `gigabyte`. */
import { type BareRun, type HaRun, outagesOf, quantile, setNameOf, wholeMs } from './ha-run.ts';

interface Goal {
  readonly what: string;
  /** Kinds of faults; or `rewind` or `clone`, the way in which former primaries came back; or `stale reads`, how long one that was cut off gave old answers. */
  readonly of: readonly string[];
  /** Name of the run; absent: `goals`. */
  readonly in?: string;
  readonly p50Ms?: number;
  readonly p99Ms: number;
}

const REWIND = 'rewind';
const CLONE = 'clone';
const GIGABYTE = 'gigabyte';
const STALE_READS = 'stale reads';

const GOALS: readonly Goal[] = [
  { what: "the primary's mysqld killed", of: ['kill-mysqld'], p50Ms: 200, p99Ms: 500 },
  { what: 'its agent and mysqld killed', of: ['kill-both'], p50Ms: 300, p99Ms: 1_000 },
  {
    ...{ what: 'the primary silent', of: ['sigstop-both', 'isolate-primary'] },
    ...{ p50Ms: 1_200, p99Ms: 2_000 },
  },
  { what: 'its mysqld hung', of: ['sigstop-mysqld'], p99Ms: 2_000 },
  { what: 'planned change', of: ['switchover'], p50Ms: 60, p99Ms: 200 },
  { what: 'all members killed', of: ['kill-all'], p99Ms: 8_000 },
  { what: 'old answers of a primary that is cut off', of: [STALE_READS], p99Ms: 500 },
  { what: 'former primary a voter again', of: [REWIND], p50Ms: 4_000, p99Ms: 8_000 },
  { what: 'the same with 1 GiB', of: [REWIND], in: GIGABYTE, p50Ms: 4_000, p99Ms: 8_000 },
  // 20 s, and 20 s for each GiB.
  { what: 'its 1 GiB lost and cloned', of: [CLONE], in: GIGABYTE, p99Ms: 40_000 },
];

export function renderGoals(runs: readonly HaRun[], bare: BareRun): string {
  const named = (name: string): HaRun | undefined => runs.find((it) => setNameOf(it) === name);
  const run = named('goals');
  const from = run === undefined ? 'No run' : `The run “${run.title ?? run.name}” below`;
  return [
    '## Goals',
    '',
    `${from} compared with the goals, in milliseconds. The last column is what [the same SQL steps take on bare servers](../../ha/README.md), driven by a script, on ${bare.cores} cores at load ${bare.load.map((it) => it.toFixed(1)).join(' to ')}.`,
    '',
    '| what | goal | measured: p50 / p99 / max | met | bare servers: p50 / p99 / max |',
    '| --- | --- | --- | --- | --- |',
    ...GOALS.map((goal) => renderGoal(goal, named(goal.in ?? 'goals'), bare)),
    '',
  ].join('\n');
}

function renderGoal(goal: Goal, run: HaRun | undefined, bare: BareRun): string {
  const { what, of, p50Ms, p99Ms } = goal;
  const measured = of.map((kind) => [kind, timesOf(kind, run)] as const);
  const missing = measured.filter(([, times]) => times.length === 0).map(([kind]) => kind);
  const times = measured.flatMap(([, some]) => some).toSorted((a, b) => a - b);
  const [p50, p99] = [quantile(times, 0.5), quantile(times, 0.99)];
  const bareTimes = of.flatMap((kind) => bare.outagesMs[kind] ?? []);
  const isKept = Math.round(p50) <= (p50Ms ?? p99Ms) && Math.round(p99) <= p99Ms;
  const n = `n = ${times.length}${missing.map((kind) => `, none of \`${kind}\``).join('')}`;
  const cells = [
    `${what} (${of.map((kind) => `\`${kind}\``).join(', ')})`,
    `${p50Ms === undefined ? '' : `p50 ≤ ${p50Ms}, `}p99 ≤ ${p99Ms}`,
    ...(times.length === 0
      ? ['not measured', '']
      : [
          `${spread(times)} (${n})`,
          // What was not measured was not kept to either.
          isKept ? (missing.length === 0 ? 'yes' : 'in part') : 'no',
        ]),
    bareTimes.length === 0 ? '' : `${spread(bareTimes)} (n = ${bareTimes.length})`,
  ];
  return `| ${cells.join(' | ')} |`;
}

function spread(ascending: readonly number[]): string {
  return [0.5, 0.99, 1].map((share) => wholeMs(quantile(ascending, share))).join(' / ');
}

function timesOf(kind: string, run: HaRun | undefined): readonly number[] {
  const faults = run?.result.faults ?? [];
  // A frozen agent shuts nobody out, as is said elsewhere.
  if (kind === STALE_READS)
    return faults
      .filter((fault) => fault.kind !== 'sigstop-agent')
      .flatMap(({ oldSide }) =>
        oldSide ? (oldSide.staleReads === 0 ? 0 : (oldSide.lastReadAfterMs ?? [])) : [],
      )
      .toSorted((a, b) => a - b);
  return kind === REWIND || kind === CLONE
    ? faults.flatMap(({ comeback }) => (comeback?.how === kind ? comeback.afterMs : []))
    : outagesOf(faults.filter((fault) => fault.kind === kind));
}
