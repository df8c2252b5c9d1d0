/** The process that stores this site's promotion notice, and looks for that of the other site. */
import { hash } from 'node:crypto';
import { type StoreSettings, storeMounts } from '@radondb/api/backup';
import { openStore, putOrKeep } from '@radondb/backup/store';
import { anySignal, codeOf, messageOf, pause, timeoutSignal } from '@radondb/runtime';
import type { WorkerMain } from '@radondb/runtime/worker';

export interface NoticeInput {
  readonly store: StoreSettings;
  /** The timelines of the two sites. */
  readonly ownFolder: string;
  readonly peerFolder: string;
  readonly validMs: number;
}

export interface OwnNotice {
  readonly atMs: number;
  readonly text: string;
}

export type NoticeMessage = { readonly text: string } | { readonly error: string };

const NOTICES = 'promotions/';
/** The only key that release 0.6.0 reads and writes. A locked bucket keeps its first notice. */
const LATEST = 'promotion';
const EVERY_MS = 2_000;
const REQUEST_MS = 5_000;
const MAX_NOTICE_BYTES = 1_024;

/** The agent sends this site's current notice, if it has one. */
export const main: WorkerMain<NoticeInput> = async (input, { signal, send, onMessage }) => {
  const own = { wanted: null as OwnNotice | null, stored: '' };
  onMessage((notice) => (own.wanted = notice as OwnNotice));
  const store = await openStore(input.store, storeMounts(process.env));
  /** Reports only the first failure of a series. */
  const repeat = async (
    everyMs: number,
    attempt: (signal: AbortSignal) => Promise<void>,
  ): Promise<void> => {
    for (let hasFailed = false; !signal.aborted; await pause(everyMs, signal)) {
      try {
        await attempt(anySignal(signal, timeoutSignal(REQUEST_MS)));
        hasFailed = false;
      } catch (error) {
        const isFailure = codeOf(error) !== 'STORE_NOT_FOUND' && !signal.aborted;
        if (isFailure && !hasFailed) send({ error: messageOf(error) } satisfies NoticeMessage);
        hasFailed = isFailure;
      }
    }
  };
  const publish = async (within: AbortSignal): Promise<void> => {
    const { wanted, stored } = own;
    if (wanted === null || wanted.text === stored) return;
    const [body, call] = [Buffer.from(wanted.text), { signal: within }];
    // A locked bucket cannot replace an object, so each notice has a key of its own.
    const key = `${input.ownFolder}${NOTICES}${wanted.atMs}-${hash('sha256', body).slice(0, 16)}`;
    await putOrKeep(store, key, body, call);
    await putOrKeep(store, input.ownFolder + LATEST, body, call);
    own.stored = wanted.text;
    try {
      // Oldest first, because a bucket's lock ends in that order.
      for await (const earlier of store.list(input.ownFolder + NOTICES, call))
        if (earlier.key < key) await store.delete(earlier.key, call);
    } catch {
      // The next renewal tries again.
    }
  };
  const read = async (key: string, within: AbortSignal): Promise<void> => {
    let text = '';
    for await (const chunk of store.get(key, { signal: within })) {
      text += Buffer.from(chunk).toString();
      if (text.length > MAX_NOTICE_BYTES) return;
    }
    send({ text } satisfies NoticeMessage);
  };
  const readRecent = async (within: AbortSignal): Promise<void> => {
    const folder = input.peerFolder + NOTICES;
    const call = { signal: within, startAfter: `${folder}${Date.now() - input.validMs}` };
    for await (const { key } of store.list(folder, call)) await read(key, within);
  };
  await Promise.all([
    repeat(EVERY_MS / 2, publish),
    repeat(EVERY_MS, readRecent),
    repeat(EVERY_MS, (within) => read(input.peerFolder + LATEST, within)),
  ]).finally(() => store.close());
};
