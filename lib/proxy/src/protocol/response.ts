/**
 * Follows the server's answer to one command, to know when it is complete and what it says of the
 * session.
 */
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

/**
 * What an OK packet reports with CLIENT_SESSION_TRACK: new values of variables, `schema` and
 * `characteristics`.
 */
export type SessionChange = ReadonlyMap<string, string>;

type Expected = 'nothing' | 'first' | 'columns' | 'columnsEnd' | 'rows' | 'definitions' | 'single';

/** The response is not recognized, so later packets cannot be interpreted. */
export class UnknownResponseError extends Error {
  override readonly name = 'UnknownResponseError';
}

const SESSION_TRACK_SYSTEM_VARIABLES = 0;
const SESSION_TRACK_SCHEMA = 1;
const SESSION_TRACK_TRANSACTION_CHARACTERISTICS = 4;
const SESSION_TRACK_TRANSACTION_STATE = 5;
/** A classic EOF packet is shorter than this, unlike a row with the same first byte. */
const EOF_BYTES = 9;

export class ResponseReader {
  readonly #noEof: boolean;
  #command = 0;
  #expected: Expected = 'nothing';
  #left = 0;
  #asksForCursor = false;
  /** The most recent SERVER_STATUS_flags. */
  status = 0;
  /** Describes the last complete response. */
  failed = false;
  hasResultSet = false;
  /** The client was asked for a file, and sends it before the answer goes on. */
  wantsFile = false;
  /** How many statements of the command have succeeded, and the warnings of the last. */
  results = 0;
  warnings = 0;
  change: SessionChange | null = null;
  /** The ID and the number of parameters of the statement that was prepared last. */
  statement = 0;
  parameters = 0;

  constructor(capabilities: number) {
    this.#noEof = (capabilities & CLIENT_DEPRECATE_EOF) !== 0;
  }

  get isComplete(): boolean {
    return this.#expected === 'nothing';
  }

  get isInColumns(): boolean {
    return this.#expected === 'columns';
  }

  get isInRows(): boolean {
    return this.#expected === 'rows';
  }

  /** A command was sent. @throws UnknownResponseError */
  begin(command: number, asksForCursor = false): void {
    this.#asksForCursor = asksForCursor;
    this.#command = command;
    this.failed = false;
    this.hasResultSet = false;
    this.results = 0;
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
    // The rows of a cursor are fetched separately.
    const isCursor = this.#asksForCursor && (status & SERVER_STATUS_CURSOR_EXISTS) !== 0;
    if (isCursor) this.#ended(status);
    else this.#expected = 'rows';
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
      this.hasResultSet = true;
      this.#expected = 'columns';
    }
  }

  #endOfRows(bytes: Buffer, start: number, end: number): void {
    if (this.#noEof) {
      this.#ok(bytes, start, end);
      return;
    }
    this.warnings = bytes.readUInt16LE(start + 1);
    this.#ended(eofStatus(bytes, start));
  }

  #ok(bytes: Buffer, start: number, end: number): void {
    const statusAt = afterLength(bytes, afterLength(bytes, start + 1));
    const status = bytes.readUInt16LE(statusAt);
    if ((status & SERVER_SESSION_STATE_CHANGED) !== 0)
      this.change = changeIn(new Cursor(bytes, statusAt + 4, end), this.change);
    this.warnings = bytes.readUInt16LE(statusAt + 2);
    this.#ended(status);
  }

  #ended(status: number): void {
    this.status = status;
    this.results += 1;
    this.#expected = (status & SERVER_MORE_RESULTS_EXISTS) === 0 ? 'nothing' : 'first';
  }

  #error(): void {
    this.failed = true;
    this.#expected = 'nothing';
  }

  /**
   * Reads COM_STMT_PREPARE_OK. The parameter and column definitions follow it. Without
   * CLIENT_DEPRECATE_EOF, each nonempty list ends with an EOF packet.
   */
  #prepared(bytes: Buffer, start: number, end: number): void {
    const cursor = new Cursor(bytes, start + 1, end);
    this.statement = cursor.int(4);
    const columns = cursor.int(2);
    this.parameters = cursor.int(2);
    const counts = [columns, this.parameters].filter((count) => count > 0);
    this.#left = counts.reduce((sum, count) => sum + count + (this.#noEof ? 0 : 1), 0);
    this.#expected = this.#left === 0 ? 'nothing' : 'definitions';
  }
}

/** The status flags of a classic EOF packet, which follow its marker and warning count. */
function eofStatus(bytes: Buffer, start: number): number {
  return bytes.readUInt16LE(start + 3);
}

/** The offset after the length-encoded integer that starts at `at`. */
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
    case COM.fieldList:
    case COM.stmtFetch:
      return 'rows';
    case COM.changeUser:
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

function changeIn(cursor: Cursor, earlier: SessionChange | null): SessionChange {
  // The human-readable message of the statement comes first.
  cursor.skip(cursor.length());
  const size = cursor.length();
  const leftAfter = cursor.left - size;
  if (leftAfter < 0) throw new RangeError('the session state is truncated');
  const change = new Map<string, string>();
  while (cursor.left > leftAfter) {
    const type = cursor.int(1);
    if (type === SESSION_TRACK_TRANSACTION_STATE) {
      cursor.skip(cursor.length());
      continue;
    }
    const data = new Cursor(cursor.bytes(cursor.length()));
    const text = (): string => data.bytes(data.length()).toString('utf8');
    if (type === SESSION_TRACK_TRANSACTION_CHARACTERISTICS) change.set('characteristics', text());
    if (type === SESSION_TRACK_SCHEMA) change.set('schema', text());
    if (type === SESSION_TRACK_SYSTEM_VARIABLES) change.set(text(), text());
  }
  if (earlier === null) return change;
  const kept = new Map(earlier);
  // A new character set also replaces the collation, without reporting it.
  if (change.has('character_set_connection')) kept.delete('collation_connection');
  return new Map([...kept, ...change]);
}
