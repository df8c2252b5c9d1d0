/**
 * Which disk every peer was first seen with. A peer that comes with another one was wiped: it has forgotten its
 * votes and what it acknowledged, and must not take part until it was removed and added again.
 */
import type { ConfChange } from '../core/conf-change.ts';
import type { NodeId } from '../core/types.ts';
import type { MemberRecord } from './members.ts';

type Pins = Readonly<Record<string, string>>;
type Records = ReadonlyMap<NodeId, Pick<MemberRecord, 'since'>>;

/** No node's id: index of the last change that pins were forgotten for. A start applies older ones again, and the disks seen since are others. */
const ACTED_ON = '0';

export class PeerPins {
  #pins: Pins;
  readonly #save: (pins: Pins) => void;
  #actedOn: number;
  /** Pins that are ahead of the log here, with the index that each disk joined by. After a restart its hello says it again. */
  readonly #joinedBy = new Map<NodeId, number>();

  /** @param knownCommit committed before this start: acted on, for all that a log of an earlier version says */
  constructor(pins: Pins, save: (pins: Pins) => void, knownCommit: number) {
    this.#pins = pins;
    this.#save = save;
    this.#actedOn = Number(pins[ACTED_ON] ?? knownCommit);
  }

  of(id: NodeId): string | undefined {
    return this.#pins[id];
  }

  /** False for a peer with another disk than before. */
  accept(id: NodeId, incarnation: string): boolean {
    const known = this.#pins[id];
    if (known !== undefined) return known === incarnation;
    this.#pin(id, incarnation);
    return true;
  }

  /** For a peer that joined by a change which has not arrived here: its disk takes the place of earlier ones. False for one of those. */
  acceptNewer(id: NodeId, incarnation: string, since: number): boolean {
    if (this.#hasJoinedBy(id, since)) return this.accept(id, incarnation);
    this.#joinedBy.set(id, since);
    this.#pin(id, incarnation);
    return true;
  }

  /** Removing a member, or updating it, is how an operator says that its disk is a new one. */
  membershipChanged({ changes }: Pick<ConfChange, 'changes'>, index: number): void {
    const replaced = changes.filter(({ op }) => op === 'remove' || op === 'update');
    if (replaced.length > 0 && index > this.#actedOn)
      this.#forget(
        replaced.map(({ id }) => id).filter((id) => !this.#hasJoinedBy(id, index)),
        index,
      );
  }

  /** A snapshot has brought members that were removed, or added or updated, behind what was applied here. */
  snapshotInstalled(
    before: { readonly records: Records; readonly appliedIndex: number },
    now: { readonly records: Records; readonly appliedIndex: number },
  ): void {
    const replaced = [...before.records.keys()].filter((id) => {
      const after = now.records.get(id);
      if (this.#hasJoinedBy(id, after?.since ?? now.appliedIndex)) return false;
      return after === undefined || (after.since ?? 0) > before.appliedIndex;
    });
    if (replaced.length > 0) this.#forget(replaced, now.appliedIndex);
  }

  /** The pinned disk came with that change or a later one. */
  #hasJoinedBy(id: NodeId, index: number): boolean {
    return (this.#joinedBy.get(id) ?? 0) >= index;
  }

  #pin(id: NodeId, incarnation: string): void {
    this.#pins = { ...this.#pins, [id]: incarnation };
    this.#save(this.#pins);
  }

  #forget(ids: readonly NodeId[], index: number): void {
    const kept = Object.entries(this.#pins).filter(([id]) => !ids.includes(Number(id)));
    this.#actedOn = index;
    this.#pins = { ...Object.fromEntries(kept), [ACTED_ON]: String(index) };
    this.#save(this.#pins);
  }
}
