/**
 * Simulates a power loss during writes. It encodes them in the file log's format, drops some of the
 * bytes, and recovers the rest with the file log's own parser.
 */
import { Buffer } from 'node:buffer';
import { isEmptyHardState, type Message } from '../core/types.ts';
import { encodeWrite } from '../node/durable-mark.ts';
import { parseSegment, type WalRecord } from '../node/wal-format.ts';
import type { Random } from './random.ts';

const SECTOR_BYTES = 64;
const NONCE = Buffer.from('simulate', 'latin1');

function recordsOf({ term, vote, commit, entries }: Message): WalRecord[] {
  const hardState = { term, vote, commit };
  const records: WalRecord[] = [];
  if (!isEmptyHardState(hardState)) records.push({ kind: 'hard-state', hardState });
  for (const entry of entries) records.push({ kind: 'entry', entry });
  return records;
}

/**
 * Returns the bytes that reached the disk: none, all, a prefix or random sectors. The sectors are
 * unrealistically small, because the simulated writes are small too.
 */
function tear(written: Buffer, random: Random): Buffer {
  const kind = random.below(4);
  if (kind === 0) return Buffer.alloc(0);
  if (kind === 1) return written;
  if (kind === 2) return written.subarray(0, random.below(written.length + 1));
  const out = Buffer.alloc(written.length);
  for (let at = 0; at < written.length; at += SECTOR_BYTES) {
    if (random.chance(0.7)) written.copy(out, at, at, at + SECTOR_BYTES);
  }
  return out;
}

/** Returns the prefix of the pending writes that survives the power loss. */
export function survivors(pending: readonly Message[], random: Random): Message[] {
  const found: Message[] = [];
  for (let i = 0; i < pending.length;) {
    const work = pending[i];
    if (work === undefined) break;
    if (work.snapshot !== null) {
      // A checkpoint is an atomic rename, so it survives entirely or not at all.
      if (random.chance(0.5)) return found;
      found.push(work);
      i += 1;
      continue;
    }
    const next = pending.findIndex(({ snapshot }, k) => k > i && snapshot !== null);
    const run = pending.slice(i, next < 0 ? pending.length : next);
    const parts: Buffer[] = [];
    let place = { offset: 0, chain: 0 };
    for (const one of run) {
      const { bytes, chain } = encodeWrite(NONCE, recordsOf(one), place);
      parts.push(bytes);
      place = { offset: place.offset + bytes.length, chain };
    }
    const { records } = parseSegment(tear(Buffer.concat(parts), random), 0);
    const whole = records.filter(({ kind }) => kind === 'mark').length;
    found.push(...run.slice(0, whole));
    if (whole < run.length) return found;
    i += run.length;
  }
  return found;
}
