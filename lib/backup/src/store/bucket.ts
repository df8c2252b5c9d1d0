/** The requests of one cloud's SDK. `BucketStore` adds repetition, time limits and parts. */

import type { Readable } from 'node:stream';
import type { StoredObject, StoreError } from './store.ts';
import type { WrittenPart } from './written.ts';

/** Names include the store's prefix. Methods throw the errors of the SDK, or a StoreError. */
export interface Bucket<Token = string> {
  /** Such as `gs://bucket`. */
  readonly url: string;
  /** Whether a deleted object still uses space, as far as the answers so far have shown. */
  readonly keepsVersions: boolean;
  /** The SDK gives up an idle connection by itself, so its requests need no time limit. */
  readonly hasIdleTimeout?: boolean;
  /** The size of the parts of an object that has at most this many bytes. */
  partBytes(maxBytes: number): number;
  write(name: string, body: Buffer, signal: AbortSignal): Promise<void>;
  /** For an object of several parts. The object appears only when all of them are stored. */
  upload(name: string, request: Request, finish: Finish): Upload;
  /** With `from`, it continues an earlier download of the same version. */
  read(name: string, from: Position | null, signal: AbortSignal): Promise<Download>;
  list(query: Query<Token>, signal: AbortSignal): Promise<Page<Token>>;
  delete(name: string, signal: AbortSignal): Promise<void>;
  /** @param what such as `write gs://bucket/name` */
  failure(what: string, error: unknown): StoreError;
  /** Azure and Google discard the parts of an unfinished upload by themselves, after a week. */
  discardUnfinished?(name: string, listRequest: Request, abortRequest: Request): Promise<void>;
  lockDays?(signal: AbortSignal | undefined): Promise<number | undefined>;
  close?(): void;
}

/** Sends one request, and repeats it if that may help. `bytes` extends its time limit. */
export type Request = <T>(send: (signal: AbortSignal) => Promise<T>, bytes?: number) => Promise<T>;

/** A `Request` that makes the object appear, with the content that `parts` describes. */
export type Finish = (
  send: (signal: AbortSignal) => Promise<unknown>,
  bytes: number,
  parts: () => readonly WrittenPart[],
) => Promise<void>;

export interface Upload {
  /** Called for each part in order, without waiting for the earlier ones. Numbers start at 1. */
  send(part: Buffer, number: number, isLast: boolean): Promise<void>;
  /** Frees the parts of an upload that has failed. */
  abort?(request: Request): Promise<void>;
}

export interface Position {
  readonly offset: number;
  readonly version: string;
}

export interface Download {
  readonly body: Readable;
  /** The length of this body. Some S3-compatible services do not send it. */
  readonly bytes: number | undefined;
  readonly version: string;
  /** The body starts at the beginning of the object, although a later part was requested. */
  readonly ignoresRange?: boolean;
}

export interface Query<Token = string> {
  readonly prefix: string;
  /** Whether names are grouped at the next slash. */
  readonly byFolder?: boolean;
  /** Names before this one are not needed, and neither is this one. */
  readonly from?: string | undefined;
  readonly token?: Token | undefined;
}

export interface Page<Token = string> {
  readonly objects: readonly StoredObject[];
  readonly folders: readonly string[];
  /** Absent or empty on the last page. */
  readonly token: Token | undefined;
}

/** It bounds the memory of a listing. */
export const PAGE_SIZE = 1_000;
