/** Follows the server's answer to one command, to know when it is complete and what it says of the session. */
import { Cursor } from './cursor.ts';
import {
  CLIENT_DEPRECATE_EOF,
  COM,
  END,
  ERROR,
  FULL_PACKET,
  LOCAL_INFILE,
  OK,
  SERVER_MORE_RESULTS_EXISTS,
  SERVER_SESSION_STATE_CHANGED,
  SERVER_STATUS_CURSOR_EXISTS,
} from './flags.ts';

/** What an OK packet tells with CLIENT_SESSION_TRACK. */
export interface SessionChange {
  /** The new default schema; null: not changed. */
  readonly schema: string | null;
  /** `session_track_state_change`: something else in the session is not as it was. */
  readonly state: boolean;
}

type Expected = 'nothing' | 'first' | 'columns' | 'columnsEnd' | 'rows' | 'definitions' | 'single';

/** The answer is none that is known here: nothing may be concluded from what follows. */
export class UnknownResponseError extends Error {
  override readonly name = 'UnknownResponseError';
}

const SESSION_TRACK_SCHEMA = 1;
const SESSION_TRACK_STATE_CHANGE = 2;
/** A classic EOF packet is shorter than that; a row that begins alike is not. */
const EOF_BYTES = 9;

export class ResponseReader {
  readonly #noEof: boolean;
  #command = 0;
  #expected: Expected = 'nothing';
  #left = 0;
  /** SERVER_STATUS_flags, as told last. */
  status = 0;
  /** Of the answer that is complete. */
  failed = false;
  /** The client was asked for a file, and sends it before the answer goes on. */
  wantsFile = false;
  /** Something may have changed that the server has not told yet: only OK packets tell, and they tell all that came before. */
  isSilent = false;
  change: SessionChange | null = null;
  /** ID of the statement that was prepared last. */
  statement = 0;

  constructor(capabilities: number) {
    this.#noEof = (capabilities & CLIENT_DEPRECATE_EOF) !== 0;
  }

  get isComplete(): boolean {
    return this.#expected === 'nothing';
  }

  /** A command was sent. @throws UnknownResponseError */
  begin(command: number): void {
    this.#command = command;
    this.failed = false;
    this.change = null;
    this.#expected = expectedAfter(command);
  }

  /** @throws UnknownResponseError, RangeError when the packet is none of this protocol */
  packet(bytes: Buffer, start: number, end: number, length: number): void {
    const first = bytes[start] ?? -1;
    switch (this.#expected) {
      case 'rows':
        // Most packets are rows: nothing else is looked at.
        if (first === ERROR) this.#error();
        else if (first === END && length < (this.#noEof ? FULL_PACKET : EOF_BYTES))
          this.#endOfRows(bytes, start, end);
        break;
      case 'columns':
        this.#count(this.#noEof ? 'rows' : 'columnsEnd');
        break;
      case 'definitions':
        this.#count('nothing');
        break;
      case 'columnsEnd':
        this.#endOfColumns(first, eofStatus(bytes, start));
        break;
      case 'single':
        this.failed = first === ERROR;
        this.#expected = 'nothing';
        break;
      case 'first':
        this.#first(first, bytes, start, end);
        break;
      case 'nothing':
        throw new UnknownResponseError('the server spoke without being asked');
    }
  }

  #count(next: Expected): void {
    this.#left -= 1;
    if (this.#left === 0) this.#expected = next;
  }

  #endOfColumns(first: number, status: number): void {
    if (first !== END) throw new UnknownResponseError('columns without an end');
    if ((status & SERVER_STATUS_CURSOR_EXISTS) !== 0) throw new UnknownResponseError('a cursor');
    this.#expected = 'rows';
  }

  #first(first: number, bytes: Buffer, start: number, end: number): void {
    if (first === ERROR) {
      this.#error();
    } else if (first === OK && this.#command === COM.stmtPrepare) {
      this.#prepared(bytes, start, end);
    } else if (first === OK) {
      this.#ok(bytes, start, end);
    } else if (first === END) {
      this.#endOfRows(bytes, start, end);
    } else if (first === LOCAL_INFILE) {
      if (this.#command !== COM.query) throw new UnknownResponseError('a file, not for a query');
      this.wantsFile = true;
    } else {
      this.#left = new Cursor(bytes, start, end).length();
      this.#expected = 'columns';
    }
  }

  #endOfRows(bytes: Buffer, start: number, end: number): void {
    if (this.#noEof) {
      this.#ok(bytes, start, end);
      return;
    }
    this.isSilent = true;
    this.#ended(eofStatus(bytes, start));
  }

  #ok(bytes: Buffer, start: number, end: number): void {
    const statusAt = afterLength(bytes, afterLength(bytes, start + 1));
    const status = bytes.readUInt16LE(statusAt);
    if ((status & SERVER_SESSION_STATE_CHANGED) !== 0)
      this.change = merged(this.change, changeIn(new Cursor(bytes, statusAt + 4, end)));
    this.isSilent = false;
    this.#ended(status);
  }

  #ended(status: number): void {
    this.status = status;
    this.#expected = (status & SERVER_MORE_RESULTS_EXISTS) === 0 ? 'nothing' : 'first';
  }

  #error(): void {
    this.failed = true;
    this.isSilent = true;
    this.#expected = 'nothing';
  }

  /** Of each list that is not empty: its definitions, and an EOF where there are any. */
  #prepared(bytes: Buffer, start: number, end: number): void {
    const cursor = new Cursor(bytes, start + 1, end);
    this.statement = cursor.int(4);
    const counts = [cursor.int(2), cursor.int(2)].filter((count) => count > 0);
    this.#left = counts.reduce((sum, count) => sum + count + (this.#noEof ? 0 : 1), 0);
    this.#expected = this.#left === 0 ? 'nothing' : 'definitions';
    this.isSilent = true;
  }
}

/** Of a classic EOF packet: its first byte and the number of warnings come before. */
function eofStatus(bytes: Buffer, start: number): number {
  return bytes.readUInt16LE(start + 3);
}

/** Where the length-encoded integer ends that begins there. */
function afterLength(bytes: Buffer, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0xfb) return at + 1;
  return at + (first === 0xfc ? 3 : first === 0xfd ? 4 : 9);
}

function expectedAfter(command: number): Expected {
  switch (command) {
    case COM.stmtSendLongData:
    case COM.stmtClose:
      return 'nothing';
    case COM.statistics:
      return 'single';
    case COM.initDb:
    case COM.query:
    case COM.ping:
    case COM.stmtPrepare:
    case COM.stmtExecute:
    case COM.stmtReset:
    case COM.setOption:
    case COM.resetConnection:
      return 'first';
    default:
      throw new UnknownResponseError(`command ${command}`);
  }
}

function changeIn(cursor: Cursor): SessionChange {
  // The human-readable message of the statement comes first.
  cursor.skip(cursor.length());
  let rest = cursor.length();
  let change: SessionChange = { schema: null, state: false };
  while (rest > 0) {
    const before = cursor.left;
    const type = cursor.int(1);
    const data = cursor.bytes(cursor.length());
    if (type === SESSION_TRACK_SCHEMA) {
      const name = new Cursor(data);
      change = { ...change, schema: name.bytes(name.length()).toString('utf8') };
    }
    if (type === SESSION_TRACK_STATE_CHANGE) change = { ...change, state: true };
    rest -= before - cursor.left;
  }
  return change;
}

function merged(earlier: SessionChange | null, later: SessionChange): SessionChange {
  if (earlier === null) return later;
  return { schema: later.schema ?? earlier.schema, state: earlier.state || later.state };
}
