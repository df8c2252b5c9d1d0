/** Ranks the rows, and flags those that grow faster than their job. Pure. */
import type { Usage } from './measure.ts';

const CPU_GROWTH = 15;
const MEMORY_GROWTH = 1.5;
const PAUSE_RATIO = 1.5;

export interface Point {
  readonly size: number;
  readonly ours: Usage;
  readonly plain?: Usage | undefined;
}

export interface Result {
  readonly name: string;
  readonly isStreaming?: boolean | undefined;
  /** In ascending order of size. */
  readonly points: readonly Point[];
}

/** The median of each figure. */
export function median(runs: readonly Usage[]): Usage | undefined {
  if (runs[0] === undefined) return undefined;
  const of = (key: string): number => {
    const sorted = runs.map((it) => it[key]).toSorted((a, b) => a - b);
    return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
  };
  return Object.fromEntries(Object.keys(runs[0]).map((key) => [key, of(key)]));
}

export function flagsOf({ points, isStreaming }: Result): string[] {
  const [small, large] = [points[0], points.at(-1)];
  const growth = (side: 'ours' | 'plain', key: keyof Usage): number =>
    large[side]?.[key] / small[side]?.[key];
  const cpu = Math.max(growth('ours', 'cpuSeconds'), growth('ours', 'ownCpuSeconds'));
  const memory = growth('ours', 'peakMiB');
  const pause = large.ours.pauseSeconds / large.plain?.pauseSeconds;
  const isExcused = growth('plain', 'cpuSeconds') > CPU_GROWTH;
  return [
    cpu > CPU_GROWTH && !isExcused && `CPU time grows ${cpu.toFixed(0)} times`,
    isStreaming && memory > MEMORY_GROWTH && `memory grows ${memory.toFixed(1)} times`,
    pause > PAUSE_RATIO && `pauses ${pause.toFixed(1)} times as long`,
  ].filter((it) => typeof it === 'string');
}

export function describeUsage(usage: Usage | undefined): string {
  if (usage === undefined) return '';
  const { seconds, cpuSeconds, ownCpuSeconds, peakMiB, pauseSeconds } = usage;
  const memory = peakMiB > 0 ? `, ${peakMiB.toFixed(0)} MiB` : '';
  const pause = pauseSeconds === undefined ? '' : `, pause ${pauseSeconds.toFixed(2)} s`;
  return `${seconds.toFixed(2)} s, CPU ${cpuSeconds.toFixed(1)} (${ownCpuSeconds.toFixed(1)}) s${memory}${pause}`;
}

/** Flagged rows come first, and then those that take longest beside their plain tool. */
export function ranking(results: readonly Result[]): string {
  const lines = results
    .map((it) => {
      const [small, large] = [it.points[0], it.points.at(-1)];
      const gap = large.plain ? large.ours.seconds / large.plain.seconds : 0;
      const growth = (large.ours.cpuSeconds / small.ours.cpuSeconds).toFixed(1);
      const flags = flagsOf(it);
      const cells = [
        ...[it.name, large.size, describeUsage(large.ours), describeUsage(large.plain)],
        ...[gap > 0 ? gap.toFixed(1) : '', small === large ? '' : growth, flags.join(', ')],
      ];
      return { gap, isFlagged: Number(flags.length > 0), text: `| ${cells.join(' | ')} |` };
    })
    .toSorted((a, b) => b.isFlagged - a.isFlagged || b.gap - a.gap);
  return [
    '| Row | Size | Ours | Plain tool | Times as long | Growth of CPU time | Flags |',
    '| --- | --- | --- | --- | --- | --- | --- |',
    ...lines.map(({ text }) => text),
  ].join('\n');
}
