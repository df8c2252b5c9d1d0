/** How the index of an archive is stored; see docs/reference/backup-format.md. */
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { EMPTY_GTIDS, equalGtids, parseGtidSet, unionGtids } from '@radondb/api/gtid';
import { codeOf } from '@radondb/runtime';
import { digestOf } from '../backups/records.ts';
import { readObject, type Store, type StoreCall } from '../store/store.ts';
import type { SpanSummary } from './chain.ts';
import { type Chapter, type SummarizedSpan, writerId } from './chapters.ts';
import type { ArchiveWriter } from './format.ts';

const FORMAT = 1;
/** Numbers count down, so that a listing begins with the newest even if deletes are refused. */
const FIRST_NUMBER = 9_999_999_999;
const KEY = /\/(\d{10})-([0-9a-f]{32})\.json\.zst$/;
const MAX_LISTED = 4;

export interface IndexContent {
  readonly chapters: readonly Chapter[];
  /** A recent marker. In a store that refuses deletes, the older ones need not be listed. */
  readonly markerKey: string | undefined;
  /** The count below which the audit continues. */
  readonly auditedFrom: number;
}

/** GTID sets can be long, so `writer` and `before` are omitted if the previous span implies them. */
interface StoredSpan extends Omit<SpanSummary, 'timeline'> {
  readonly writer?: ArchiveWriter;
  readonly before?: string;
  readonly gtids: string;
}

interface StoredIndex extends Omit<IndexContent, 'chapters'> {
  readonly format: number;
  readonly chapters: readonly (Omit<Chapter, 'spans'> & { readonly spans: StoredSpan[] })[];
}

/** The newest few, newest first. @throws StoreError */
export async function listIndexes(
  store: Store,
  timeline: string,
  call: StoreCall,
): Promise<readonly string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list(`${timeline}index/`, call))
    if (KEY.test(key) && keys.push(key) === MAX_LISTED) break;
  return keys;
}

/** It is lower for a later index. Two writers can choose the same one. */
export function numberOf(key: string): number {
  return Number(KEY.exec(key)?.[1]);
}

/** 'unusable' if it is damaged, in a cold storage class or of a later release. @throws StoreError */
export async function readIndex(
  store: Store,
  timeline: string,
  key: string,
  call: StoreCall,
): Promise<IndexContent | 'replaced' | 'unusable'> {
  const bytes = await readObject(store, key, call).catch((error: unknown) => {
    if (codeOf(error) !== 'STORE_DENIED') throw error;
    return Buffer.alloc(0);
  });
  if (bytes === null) return 'replaced';
  // The digest proves that this is what `writeIndex` stored, so its shape needs no check.
  if (digestOf(bytes) !== KEY.exec(key)?.[2]) return 'unusable';
  const stored: StoredIndex = JSON.parse(zstdDecompressSync(bytes).toString());
  if (stored.format !== FORMAT) return 'unusable';
  let writer: ArchiveWriter = { term: 0, epoch: 0, uuid: '', base: '' };
  let end = EMPTY_GTIDS;
  const decode = (span: StoredSpan): SummarizedSpan => {
    const { after, upTo, firstCommitMs, lastCommitMs, bytes: size } = span;
    const before = span.before === undefined ? end : parseGtidSet(span.before);
    const gtids = parseGtidSet(span.gtids);
    writer = span.writer ?? writer;
    end = unionGtids(before, gtids);
    const summary = { timeline, after, upTo, firstCommitMs, lastCommitMs, bytes: size };
    return { writer, before, gtids, lastCommitMs, segments: [], keys: [], summary };
  };
  const chapters = stored.chapters.map((it) => ({ ...it, spans: it.spans.map(decode) }));
  return { chapters, markerKey: stored.markerKey, auditedFrom: stored.auditedFrom };
}

/** @param newest the key that the new one must sort before @returns its key @throws StoreError */
export async function writeIndex(
  store: Store,
  timeline: string,
  { content, newest }: { readonly content: IndexContent; readonly newest: string | undefined },
  call: StoreCall,
): Promise<string> {
  let previous = { writer: '', end: EMPTY_GTIDS };
  const encode = ({ writer, before, gtids, summary }: SummarizedSpan): StoredSpan => {
    const { timeline: _timeline, ...fields } = summary;
    const changes = {
      ...(writerId(writer) !== previous.writer && { writer }),
      ...(!equalGtids(before, previous.end) && { before: String(before) }),
    };
    previous = { writer: writerId(writer), end: unionGtids(before, gtids) };
    return { ...changes, gtids: String(gtids), ...fields };
  };
  const chapters = content.chapters.map((it) => ({ ...it, spans: it.spans.map(encode) }));
  const stored: StoredIndex = { format: FORMAT, ...content, chapters };
  const bytes = zstdCompressSync(JSON.stringify(stored));
  const number = newest === undefined ? FIRST_NUMBER : Math.max(0, numberOf(newest) - 1);
  const key = `${timeline}index/${String(number).padStart(10, '0')}-${digestOf(bytes)}.json.zst`;
  await store.put(key, bytes, call);
  return key;
}
