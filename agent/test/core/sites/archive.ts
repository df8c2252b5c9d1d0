/** The binlog archive of one site in the model, as the lead of the other site reads it. */
import { collectGtids } from '@radondb/api';
import type { Span } from '@radondb/backup/archiver';
import { isDiscarded, newestWriter } from '../../../../lib/backup/src/archiver/discarded.ts';
import { currentPrimaryTerm } from '../../../src/ha/core/cluster-log.ts';
import type { Tx } from '../model/mysql.ts';
import type { Node } from '../model/node.ts';

export class ModelArchive {
  #spans = new Map<Span, readonly Tx[]>();

  get spans(): readonly Span[] {
    return [...this.#spans.keys()];
  }

  transactionsOf(span: Span): readonly Tx[] {
    return this.#spans.get(span)!;
  }

  /** Models the archiver: the open primary stores what it has committed (B1). */
  upload(node: Node): void {
    const { state, memory, mysql } = node;
    if (!node.running || node.holdsNow(memory.serving) !== state.epoch) return;
    const { epoch, uuid, base } = currentPrimaryTerm(state)!;
    const writer = { term: state.site!.term, epoch, uuid, base };
    const newest = newestWriter([writer, ...this.spans.map((it) => it.writer)]);
    this.#spans = new Map([...this.#spans].filter(([span]) => !isDiscarded(span, newest)));
    const stored = new Set([...this.#spans.values()].flat());
    const committed = mysql.binlog.filter((tx) => mysql.committed.has(tx));
    const first = committed.findIndex((tx) => !stored.has(tx));
    if (first < 0) return;
    const added = committed.slice(first);
    const [before, gtids] = [collectGtids(committed.slice(0, first)), collectGtids(added)];
    this.#spans.set({ writer, before, gtids, lastCommitMs: 0, segments: [], keys: [] }, added);
  }
}
