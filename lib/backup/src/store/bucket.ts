/** The requests of one cloud's SDK. `BucketStore` adds repetition, time limits and parts. */

import type { Readable } from 'node:stream';
import type { Cause } from './causes.ts';
import type { StoredObject } from './store.ts';
import type { WrittenPart } from './written.ts';

/** Names include the store's prefix. Methods throw the errors of the SDK, or a StoreError. */
export interface Bucket {
  /** Such as `gs://bucket`. */
  readonly url: string;
  /** Whether a deleted object still uses space, as far as the answers so far have shown. */
  readonly keepsVersions: boolean;
  /** The size of the parts of an object that has at most this many bytes. */
  partBytes(maxBytes: number): number;
  write(name: string, body: Buffer, signal: AbortSignal): Promise<void>;
  /** For an object of several parts. The object appears only when all of them are stored. */
  upload(name: string, request: Request, finish: Finish): Upload;
  /** With `from`, it continues an earlier download of the same version. */
  read(name: string, from: Position | null, signal: AbortSignal): Promise<Download>;
  list(query: Query, signal: AbortSignal): Promise<Page>;
  delete(name: string, signal: AbortSignal): Promise<void>;
  explain(error: unknown): Cause;
}

/** Sends one request, and repeats it if that may help. `bytes` extends its time limit. */
export type Request = <T>(send: (signal: AbortSignal) => Promise<T>, bytes?: number) => Promise<T>;

/** A `Request` that makes the object appear, with the content that `parts` describes. */
export type Finish = (
  send: (signal: AbortSignal) => Promise<unknown>,
  bytes: number,
  parts: () => readonly WrittenPart[],
) => Promise<void>;

/** Called for each part in order, without waiting for the earlier ones. Numbers start at 1. */
export type Upload = (part: Buffer, number: number, isLast: boolean) => Promise<void>;

export interface Position {
  readonly offset: number;
  readonly version: string;
}

export interface Download {
  readonly body: Readable;
  /** The length of this body. */
  readonly bytes: number;
  readonly version: string;
}

export interface Query {
  readonly prefix: string;
  /** Whether names are grouped at the next slash. */
  readonly byFolder?: boolean;
  /** The first name that may be listed. */
  readonly from?: string | undefined;
  readonly token?: string | undefined;
}

export interface Page {
  readonly objects: readonly StoredObject[];
  readonly folders: readonly string[];
  /** Absent or empty on the last page. */
  readonly token: string | undefined;
}

/** It bounds the memory of a listing. */
export const PAGE_SIZE = 1_000;
