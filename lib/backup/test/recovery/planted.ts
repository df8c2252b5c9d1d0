/** Bugs that are planted in the source as it is loaded. Each is active only while it is selected. */
import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';

/** The file, an expression in it, its faulty version, the rule that notices, and a seed for that. */
export const BUGS: Readonly<Record<string, readonly [string, string, string, RegExp, number]>> = {
  'retention prunes up to the newest backup': [
    'backups/retention-plan.ts',
    'intersectGtids(a, b)',
    'b',
    /^R3/,
    6,
  ],
  'retention trusts the clock of its Job': [
    'job/retain.ts',
    'agreedTime(clocks)',
    'clocks.job',
    /^R3/,
    90,
  ],
  'a replay continues beyond a gap': [
    'archiver/chain.ts',
    '!containsGtids(reached, span.before)',
    'false',
    /^R1/,
    9,
  ],
  'a marker counts although its segments are missing': [
    'archiver/chain.ts',
    'containsGtids(reached, marker.gtids)',
    'true',
    /^R2/,
    9,
  ],
  'a timeline inherits backups from after its fork': [
    'archiver/lineage.ts',
    'containsGtids(fork, parseGtidSet(it.gtids))',
    'true',
    /^R[12]/,
    9,
  ],
  'a restore omits the transaction at its time': [
    'restore/relay-file.ts',
    'transaction.commitUs > point.unixUs',
    'transaction.commitUs >= point.unixUs',
    /^R2/,
    2,
  ],
  'the copy leaves out the archive': [
    'second-store/timeline.ts',
    'this.copy.catalog.backups.length === 0',
    'true',
    /^R4/,
    2,
  ],
  'a period begins before the backup that it needs': [
    'archiver/lineage.ts',
    'Math.max(origin.atMs, last.fromMs)',
    'origin.atMs',
    /^R2/,
    384,
  ],
  'a proof replays beyond its backup': [
    'job/prove-plan.ts',
    'cutAt(needed, span)',
    'span',
    /^R5/,
    6,
  ],
};

export function selectBug(name: string | undefined): void {
  Object.assign(globalThis, { plantedBug: name });
}

/** Call it before the code under test is imported. */
export function plantBugs(): void {
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      for (const [name, [file, right, wrong]] of Object.entries(BUGS)) {
        if (url !== new URL(`../../src/${file}`, import.meta.url).href) continue;
        const parts = Buffer.from(loaded.source).toString().split(right);
        assert.equal(parts.length, 2, `Update planted.ts: ${file} must contain "${right}" once`);
        loaded.source = parts.join(`(globalThis.plantedBug === '${name}' ? ${wrong} : ${right})`);
      }
      return loaded;
    },
  });
}
