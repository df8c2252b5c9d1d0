/** What the documents show of a chaos run, as `npm run chaos -- --json FILE` writes it. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';

export interface HaRun {
  /** The file's name without `.json`. */
  readonly name: string;
  /** Written into the file by a person. */
  readonly title?: string;
  readonly notes?: readonly string[];
  /** So many files make this run; absent: one. */
  readonly parts?: number;
  readonly startedAt: string;
  readonly node: string;
  readonly options: { readonly kinds: readonly string[]; readonly [option: string]: unknown };
  readonly machine: { readonly start: Machine; readonly end: Machine };
  /** Measured at its beginning, with `--bare`. */
  readonly bare?: BareRun;
  readonly result: {
    readonly mysqlVersion: string;
    readonly faults: readonly HaFault[];
    readonly unprovoked: number;
    readonly monitors: { readonly agentRssMb: number | null };
  };
  readonly verdict: Verdict | null;
  readonly failures: readonly string[];
}

interface Machine {
  readonly cores: number;
  readonly load1: number;
  readonly fsyncP50Ms: number;
  readonly fsyncP99Ms: number;
}

export interface HaFault {
  readonly kind: string;
  readonly unavailableMs: number | null;
  readonly healedAfterMs: number | null;
  readonly comeback?: { readonly how: string; readonly afterMs: number } | null;
}

interface Writes {
  readonly acknowledged: number;
  readonly lost: readonly unknown[];
}

interface Verdict {
  readonly set: Writes & {
    readonly duplicates: readonly unknown[];
    readonly phantoms: readonly unknown[];
  };
  readonly counters: Writes;
  readonly lists?: Writes;
  readonly registers?: Writes;
  readonly bank: { readonly transfers: Writes };
  readonly differences: readonly unknown[];
  readonly unread: readonly unknown[];
}

/** What bare servers take for the same changes of primary, as `bench/ha/floor.ts --json FILE` writes it. */
export interface BareRun {
  readonly startedAt: string;
  readonly cores: number;
  /** Before and after. */
  readonly load: readonly [number, number];
  /** Ascending, by kind of fault. */
  readonly outagesMs: { readonly [kind: string]: readonly number[] };
}

/** All runs in the folder, by name; `results` first. `full-disk.1` and `full-disk.2` are parts of `full-disk`. */
export async function readRuns(folder: string): Promise<readonly HaRun[]> {
  const sets = Map.groupBy(await readFiles(folder), ({ name }) => name.replace(/\.\d+$/, ''));
  return [...sets].map(([name, parts]) => joinRuns(name, parts));
}

/** One run that took place in parts, each with kinds of faults of its own as a rule: the first names it, everything that was counted is added up. */
export function joinRuns(name: string, parts: readonly HaRun[]): HaRun {
  const [first, last] = [parts[0], parts.at(-1)];
  if (first === undefined || last === undefined) throw new Error(`${name}: no run`);
  if (first === last) return first;
  const verdicts = parts.flatMap(({ verdict }) => verdict ?? []);
  const largest = Math.max(...parts.map((it) => it.result.monitors.agentRssMb ?? 0));
  return {
    ...first,
    name,
    parts: parts.length,
    options: {
      ...first.options,
      kinds: [...new Set(parts.flatMap(({ options }) => options.kinds))],
      seed: parts.map(({ options }) => options['seed']).join(', '),
    },
    machine: { start: first.machine.start, end: last.machine.end },
    result: {
      ...first.result,
      faults: parts.flatMap(({ result }) => result.faults),
      unprovoked: parts.reduce((sum, { result }) => sum + result.unprovoked, 0),
      monitors: { agentRssMb: largest },
    },
    verdict: verdicts.length < parts.length ? null : verdicts.reduce(joinVerdicts),
    failures: parts.flatMap(({ failures }) => failures),
  };
}

function joinVerdicts(one: Verdict, other: Verdict): Verdict {
  const writes = (a: Writes, b: Writes): Writes => ({
    acknowledged: a.acknowledged + b.acknowledged,
    lost: [...a.lost, ...b.lost],
  });
  const none = { acknowledged: 0, lost: [] };
  return {
    set: {
      ...writes(one.set, other.set),
      duplicates: [...one.set.duplicates, ...other.set.duplicates],
      phantoms: [...one.set.phantoms, ...other.set.phantoms],
    },
    counters: writes(one.counters, other.counters),
    lists: writes(one.lists ?? none, other.lists ?? none),
    registers: writes(one.registers ?? none, other.registers ?? none),
    bank: { transfers: writes(one.bank.transfers, other.bank.transfers) },
    differences: [...one.differences, ...other.differences],
    unread: [...one.unread, ...other.unread],
  };
}

async function readFiles(folder: string): Promise<readonly HaRun[]> {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.json')).toSorted();
  const first = (name: string): number => (name === 'results.json' ? 0 : 1);
  return await Promise.all(
    names
      .toSorted((a, b) => first(a) - first(b))
      .map(async (name) => {
        const run = JSON.parse(await readFile(join(folder, name), 'utf8')) as HaRun;
        return { ...run, name: name.slice(0, -'.json'.length) };
      }),
  );
}

/** Nearest rank: a value that was measured. @param ascending not empty */
export function quantile(ascending: readonly number[], share: number): number {
  return ascending[Math.max(0, Math.ceil(share * ascending.length) - 1)] ?? Number.NaN;
}

export function wholeMs(value: number): string {
  return Number.isFinite(value) ? String(Math.round(value)) : 'never';
}

/** Kinds of faults in the order in which the run names them, with those that happened. */
export function byKind({
  options,
  result,
}: HaRun): readonly (readonly [string, readonly HaFault[]])[] {
  return [...new Set(options.kinds)]
    .map((kind) => [kind, result.faults.filter((fault) => fault.kind === kind)] as const)
    .filter(([, faults]) => faults.length > 0);
}

/** Ascending; a fault after which writes never came back counts as endless. */
export function outagesOf(faults: readonly HaFault[]): readonly number[] {
  return faults
    .map(({ unavailableMs }) => unavailableMs ?? Number.POSITIVE_INFINITY)
    .toSorted((a, b) => a - b);
}
