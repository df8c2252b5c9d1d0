/**
 * A volume's stamp is a number that increases while its content changes. Each member stores its own
 * and the last one that each peer has reported. The file is separate from member.json, so that a
 * promise never waits for it.
 */
import { join } from 'node:path';
import { newestOf, readBytes, TwoSlotFile } from './two-slot-file.ts';

/** By raft ID. */
type Stamps = Record<number, number>;

interface Owner {
  readonly directory: string;
  readonly clusterId: string;
  readonly raftId: number;
}

export class VolumeStamps {
  readonly #owner: Owner;
  readonly #stamps: Stamps;
  readonly #firstHand = new Set<number>();
  #file: TwoSlotFile | null = null;
  #saved = '';

  private constructor(owner: Owner, stamps: Stamps) {
    this.#owner = owner;
    this.#stamps = stamps;
  }

  /** A damaged file, or one from before a recovery, counts as empty. */
  static async open(owner: Owner): Promise<VolumeStamps> {
    const bytes = await readBytes(pathOf(owner));
    const stored = JSON.parse((bytes && newestOf(bytes)) ?? '{}') as Record<string, Stamps>;
    return new VolumeStamps(owner, stored[owner.clusterId] ?? {});
  }

  /** It is on disk, so a crash cannot take it back. */
  get own(): number {
    return this.of(this.#owner.raftId).stamp;
  }

  of(raftId: number): { readonly stamp: number; readonly isFirstHand: boolean } {
    return { stamp: this.#stamps[raftId] ?? 0, isFirstHand: this.#firstHand.has(raftId) };
  }

  hear(raftId: number, stamp: number): void {
    this.#stamps[raftId] = stamp;
    this.#firstHand.add(raftId);
  }

  /** Writes nothing if no stamp has changed. Calls must not overlap. */
  async save(own: number): Promise<void> {
    const { clusterId, raftId } = this.#owner;
    const text = JSON.stringify({ [clusterId]: { ...this.#stamps, [raftId]: own } });
    if (text === this.#saved) return;
    if (this.#file === null) this.#file = await TwoSlotFile.create(pathOf(this.#owner), text);
    else await this.#file.write(text);
    this.#saved = text;
    this.#stamps[raftId] = own;
  }
}

function pathOf({ directory }: Owner): string {
  return join(directory, 'agent', 'stamps.json');
}
