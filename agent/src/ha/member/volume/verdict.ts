/** What the peers' answers say about the volume of a starting member (I14). Pure. */
import type { StampAnswer } from '@radondb/api/agent-protocol';

export type VolumeVerdict =
  /** A peer has been running since this volume was last in use, and knows no later state. */
  | 'current'
  | 'unconfirmed'
  /** It went back, and the others can add the member again as one that has lost its disk. */
  | 'rejoin'
  /** It went back, and the others may yet form a majority. */
  | 'wait'
  /** Half of the voters went back. The others cannot add them again, but are in every election. */
  | 'no-majority-left';

export function judgeVolume(
  own: { readonly member: string; readonly stamp: number },
  answers: ReadonlyMap<string, StampAnswer>,
): VolumeVerdict {
  const all = [...answers.values()];
  const later = all.filter(({ stamp }) => stamp > own.stamp);
  if (later.length === 0) return all.some((it) => it.isFirstHand) ? 'current' : 'unconfirmed';
  const voters = [...new Set(later.flatMap((it) => it.voters))];
  const others = voters.filter((name) => name !== own.member).map((name) => answers.get(name));
  const haveAllAnswered = others.length > 0 && !others.includes(undefined);
  const current = others.filter((it) => it?.wentBack === false).length;
  // With exactly half, every majority has a current volume, so the reverted ones cannot elect a
  // primary that lacks a write. With fewer, they could. With more, the others are a majority.
  if (haveAllAnswered && 2 * current === voters.length) return 'no-majority-left';
  return later.some((it) => it.hasMajority) ? 'rejoin' : 'wait';
}
