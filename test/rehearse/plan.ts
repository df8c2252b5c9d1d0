/** What a seed rehearses. Pure. */
import type { Random } from '../checker/random.ts';
import type { Site } from '../support/sites/site.ts';
import type { Stage } from './stage.ts';

export const KINDS = ['plain', 'sites', 'mysql-upgrade', 'operator-upgrade'] as const;

export interface Setting {
  readonly seed: number;
  readonly kind: (typeof KINDS)[number];
  readonly store: 'folder' | 's3';
  readonly isEncrypted: boolean;
  readonly hasOwnSettings: boolean;
}

/** What the choice of actions depends on. The cluster is ready. */
export interface Situation {
  readonly setting: Setting;
  readonly round: number;
  readonly voters: number;
  readonly series: string;
  readonly release: Stage['release'];
  readonly hasPendingRestore: boolean;
  readonly hasNetwork: boolean;
}

export interface Turn {
  readonly stage: Stage;
  /** The site that was active when the round began. */
  readonly site: Site;
  readonly random: Random;
}

export interface Action {
  readonly name: string;
  /** Two actions that name the same thing do not run together, because their results would be undefined. */
  readonly claims?: readonly string[];
  /** Whether it runs before the package has been upgraded. */
  readonly isInLastRelease?: boolean;
  /** An action that is due is taken. */
  isDue?(situation: Situation): boolean;
  isPossible?(situation: Situation): boolean;
  /** @returns a remark for the log @throws Refusal */
  run(turn: Turn): Promise<unknown>;
}

const SHARE_OF_PAIRS = 0.8;

export function settingOf(seed: number, random: Random): Setting {
  const kind = KINDS[seed % KINDS.length]!;
  const [isS3, isEncrypted, hasOwnSettings] = [0, 1, 2].map(() => random.next() < 0.5);
  // Two sites need a store that both can reach.
  const store = isS3 || kind === 'sites' ? 's3' : 'folder';
  return { seed, kind, store, isEncrypted: isEncrypted!, hasOwnSettings: hasOwnSettings! };
}

export function canPair(a: Action, b: Action): boolean {
  const claims = [a, b].map((it) => it.claims ?? []);
  return (
    a !== b && !claims.flat().includes('all') && !claims[0]!.some((it) => claims[1]!.includes(it))
  );
}

/** One or two actions. Those that have run least often are preferred. */
export function draw(
  actions: readonly Action[],
  situation: Situation,
  history: readonly string[],
  random: Random,
): Action[] {
  const possible = actions.filter(
    (it) =>
      (situation.release === 'current' || it.isInLastRelease) &&
      (it.isPossible?.(situation) ?? it.isDue?.(situation) ?? true),
  );
  const runs = ({ name }: Action) => history.filter((it) => it === name).length;
  const pick = (from: readonly Action[]) =>
    random
      .shuffle(from)
      .slice(0, 3)
      .toSorted((a, b) => runs(a) - runs(b))[0];
  const first = possible.find((it) => it.isDue?.(situation)) ?? pick(possible)!;
  const second = pick(possible.filter((it) => canPair(first, it)));
  return second && random.next() < SHARE_OF_PAIRS ? random.shuffle([first, second]) : [first];
}
