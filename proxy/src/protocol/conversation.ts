/**
 * Listens to a client and its server, and knows when the connection is at a border: the last answer is complete and no transaction is open.
 * Pure: bytes in, state out. What it does not know ends its knowledge for good, never a connection.
 */
import {
  CLIENT_COMPRESS,
  CLIENT_MULTI_STATEMENTS,
  CLIENT_OPTIONAL_RESULTSET_METADATA,
  CLIENT_PLUGIN_AUTH,
  CLIENT_PROTOCOL_41,
  CLIENT_QUERY_ATTRIBUTES,
  CLIENT_SECURE_CONNECTION,
  CLIENT_SESSION_TRACK,
  CLIENT_SSL,
  CLIENT_ZSTD_COMPRESSION,
  COM,
  END,
  MORE_DATA,
  MYSQL_OPTION_MULTI_STATEMENTS_ON,
  OK,
  SERVER_STATUS_IN_TRANS,
} from './flags.ts';
import {
  type Challenge,
  type Greeting,
  type LoginRequest,
  readGreeting,
  readLogin,
  readSwitch,
} from './login.ts';
import { PacketReader } from './packet-reader.ts';
import { ResponseReader } from './response.ts';
import {
  asksForLastStatement,
  isForNextTransaction,
  isLastingSetting,
  isUse,
  mayMakeTables,
} from './settings.ts';
import { askForChanges, withoutChanges } from './untold.ts';

/** What a new session needs to be like the one that a client has. */
export interface SessionRecord {
  readonly greeting: Greeting;
  /** As sent, with the answer to `challenge` and the schema of now. */
  readonly login: LoginRequest;
  readonly challenge: Challenge;
  /** Statements that were accepted, in order. */
  readonly settings: readonly string[];
  /** The client does not know that the server tells of changes. */
  readonly isUntold: boolean;
}

const REQUIRED =
  CLIENT_PROTOCOL_41 | CLIENT_SECURE_CONNECTION | CLIENT_PLUGIN_AUTH | CLIENT_SESSION_TRACK;
const NOT_FOLLOWED =
  CLIENT_SSL | CLIENT_COMPRESS | CLIENT_ZSTD_COMPRESSION | CLIENT_OPTIONAL_RESULTSET_METADATA;
/** More would take longer than a client waits. */
const MOST_SETTINGS = 32;
const HEADER_BYTES = 4;
/** A longer text is no statement about the session. */
const MOST_LOOKED_AT = 1_100;
/** A reset brings the server's character set, and the login at the next server would bring back the client's first one. */
const AS_AFTER_RESET =
  'SET character_set_client=DEFAULT, character_set_results=DEFAULT, collation_connection=DEFAULT';

/** What its execution means, which the packet for that does not say. */
interface PreparedText {
  readonly isForNext: boolean;
  readonly asksForLast: boolean;
}

type Phase = 'greeting' | 'login' | 'commands' | 'unknown';

export class Conversation {
  readonly #server = new PacketReader((bytes, start, end, length, sequence) =>
    this.#fromServer(bytes, start, end, length, sequence),
  );
  readonly #client = new PacketReader((bytes, start, end, length, sequence) =>
    this.#fromClient(bytes, start, end, length, sequence),
  );
  #phase: Phase = 'greeting';
  #greeting: Greeting | null = null;
  #challenge: Challenge | null = null;
  #login: LoginRequest | null = null;
  #awaitsAnswer = false;
  #isUntold = false;
  /** What is being read, and what of it the client gets to see otherwise: from, to, instead. */
  #chunk: Buffer | null = null;
  #edits: (readonly [number, number, Buffer])[] = [];
  #response = new ResponseReader(0);
  #command = 0;
  #text = '';
  /** Of COM_SET_OPTION. */
  #option = 0;
  /** What is asked is to hold for the next transaction; it was accepted, and none has begun since. */
  #isForNext = false;
  #awaitsTransaction = false;
  #wasSilent = false;
  #settings: string[] = [];
  #isPeculiar = false;
  /** By ID, those that are prepared and not closed. The server does not count them as a change of the session. */
  readonly #statements = new Map<number, PreparedText>();
  #prepared: PreparedText = { isForNext: false, asksForLast: false };
  /** The session has just begun or was reset: what is to hold for all of the proxy's sessions does not yet. */
  isFresh = false;
  /** Only the server can tell. */
  mayHaveMadeTables = false;

  /** Goes on with a client whose session was made anew from `record`. */
  static resume(record: SessionRecord): Conversation {
    const resumed = new Conversation();
    resumed.#greeting = record.greeting;
    resumed.#challenge = record.challenge;
    resumed.#login = record.login;
    resumed.#settings = [...record.settings];
    resumed.#isUntold = record.isUntold;
    resumed.#begin();
    resumed.isFresh = false;
    return resumed;
  }

  /** False: nothing is known any more, and nothing need be told. */
  get isFollowed(): boolean {
    return this.#phase !== 'unknown';
  }

  /** Between two statements and outside a transaction, as far as packets tell: after an error only the server knows. */
  get isAtBorder(): boolean {
    return (
      this.#phase === 'commands' &&
      this.#response.isComplete &&
      (this.#response.status & SERVER_STATUS_IN_TRANS) === 0 &&
      this.#client.isAtBorder &&
      this.#server.isAtBorder
    );
  }

  /** Who is logged in; null: nobody yet, or nobody knows. A name that the server has not accepted may be anything. */
  get user(): string | null {
    return this.#phase === 'commands' ? (this.#login?.user.toString('utf8') ?? null) : null;
  }

  /** Capabilities that client and server share. */
  get capabilities(): number {
    return negotiated(this.#greeting, this.#login);
  }

  /** Null: the session has something that a new one would lack. */
  get record(): SessionRecord | null {
    const [greeting, login, challenge] = [this.#greeting, this.#login, this.#challenge];
    if (this.#phase !== 'commands' || this.isFresh) return null;
    if (this.#isPeculiar || this.#awaitsTransaction || this.#statements.size > 0) return null;
    if (greeting === null || login === null || challenge === null) return null;
    return {
      ...{ greeting, login, challenge },
      settings: this.#settings,
      isUntold: this.#isUntold,
    };
  }

  /** Prepared statements are all that is known to be in the way of a move. */
  get isOnlyPrepared(): boolean {
    return this.#statements.size > 0 && !this.#isPeculiar && !this.#awaitsTransaction;
  }

  /** Whether that prepared statement asks what the one before it did. */
  asksForLast(statement: number): boolean {
    return this.#statements.get(statement)?.asksForLast === true;
  }

  /** What the server answered to a statement of the proxy's own: the session is set up, or has something that nobody else's has. */
  settled(how: { readonly isPeculiar: boolean; readonly status: number }): void {
    this.isFresh = false;
    this.#isPeculiar ||= how.isPeculiar;
    this.#response.status = how.status;
    this.#response.isSilent = false;
  }

  /** @returns what the client is to be told: these bytes, but for some words that it would not expect */
  fromServer(chunk: Buffer): Buffer {
    this.#follow(this.#server, chunk);
    if (this.#edits.length === 0) return chunk;
    const parts: Buffer[] = [];
    let at = 0;
    for (const [from, to, instead] of this.#edits.splice(0)) {
      parts.push(chunk.subarray(at, from), instead);
      at = to;
    }
    return Buffer.concat([...parts, chunk.subarray(at)]);
  }

  /** Call it before the bytes are passed on: it may add a flag to the login. */
  fromClient(chunk: Buffer): void {
    this.#follow(this.#client, chunk);
  }

  #follow(reader: PacketReader, chunk: Buffer): void {
    if (this.#phase === 'unknown') return;
    this.#chunk = chunk;
    try {
      reader.push(chunk);
    } catch {
      // Another protocol, a newer one, or a command whose answer is not followed.
      this.#phase = 'unknown';
    }
  }

  #begin(): void {
    this.#phase = 'commands';
    this.#response = new ResponseReader(this.capabilities);
    this.isFresh = true;
  }

  #fromServer(bytes: Buffer, start: number, end: number, length: number, sequence: number): void {
    if (this.#phase === 'commands') {
      const { change } = this.#response;
      this.#response.packet(bytes, start, end, length);
      if (this.#isUntold && this.#response.change !== change)
        this.#edit(bytes, start, end, sequence);
      if (this.#response.isComplete) this.#completed();
      return;
    }
    if (end - start < length) throw new RangeError('a longer login than any');
    const payload = Buffer.from(bytes.subarray(start, end));
    if (this.#phase === 'greeting') {
      if (sequence !== 0) throw new RangeError('not a greeting');
      this.#greeting = readGreeting(payload);
      this.#challenge = this.#greeting;
      this.#phase = 'login';
      return;
    }
    if (payload[0] === OK) {
      if (this.#isUntold) this.#edit(bytes, start, end, sequence);
      this.#begin();
    } else if (payload[0] === END) {
      this.#challenge = readSwitch(payload);
      this.#awaitsAnswer = true;
    } else if (payload[0] !== MORE_DATA) {
      throw new RangeError('no login');
    }
  }

  #fromClient(bytes: Buffer, start: number, end: number, length: number, sequence: number): void {
    if (this.#phase === 'greeting') throw new RangeError('a client speaks first');
    if (this.#phase === 'login') {
      if (end - start < length) throw new RangeError('a longer login than any');
      const payload = Buffer.from(bytes.subarray(start, end));
      if (this.#login === null) this.#introduced(payload, bytes, start);
      else this.#answered(payload, this.#login);
      return;
    }
    if (this.#response.wantsFile) {
      if (length === 0) this.#response.wantsFile = false;
      return;
    }
    if (!this.#response.isComplete || sequence !== 0)
      throw new RangeError('statements ahead of their answers');
    this.#command = bytes[start] ?? 0;
    this.#text = '';
    this.#isForNext = false;
    if (this.#command === COM.stmtClose) this.#statements.delete(bytes.readUInt32LE(start + 1));
    if (this.#command === COM.setOption) this.#option = bytes.readUInt16LE(start + 1);
    if (this.#command === COM.query) this.#look(bytes, start, end, length);
    if (this.#command === COM.stmtPrepare) {
      const text = bytes.toString('latin1', start + 1, Math.min(end, start + MOST_LOOKED_AT));
      if (mayMakeTables(text)) this.mayHaveMadeTables = true;
      this.#prepared = {
        isForNext: isForNextTransaction(text),
        asksForLast: asksForLastStatement(text),
      };
    }
    if (this.#command === COM.stmtExecute)
      this.#isForNext = this.#statements.get(bytes.readUInt32LE(start + 1))?.isForNext === true;
    this.#wasSilent = this.#response.isSilent;
    this.#response.begin(this.#command);
  }

  /** Who the client is, and what it understands. */
  #introduced(payload: Buffer, bytes: Buffer, start: number): void {
    const login = readLogin(payload);
    const capabilities = (login.capabilities | CLIENT_SESSION_TRACK) >>> 0;
    const both = (this.#greeting?.capabilities ?? 0) & capabilities;
    if ((both & REQUIRED) >>> 0 !== REQUIRED >>> 0 || (both & NOT_FOLLOWED) !== 0)
      throw new RangeError('a connection that is not followed');
    if (capabilities !== login.capabilities) {
      if (bytes !== this.#chunk) throw new RangeError('its flags have been passed on already');
      askForChanges(bytes, start);
      this.#isUntold = true;
    }
    this.#login = { ...login, capabilities };
  }

  /** To another challenge; or it says what a plugin wants to know. */
  #answered(answer: Buffer, login: LoginRequest): void {
    if (!this.#awaitsAnswer || this.#challenge === null) return;
    this.#awaitsAnswer = false;
    this.#login = { ...login, answer, plugin: this.#challenge.plugin };
  }

  /** A packet that came in pieces stays as it is: drivers do not read beyond what they expect. */
  #edit(bytes: Buffer, start: number, end: number, sequence: number): void {
    if (bytes !== this.#chunk) return;
    const instead = withoutChanges(bytes.subarray(start, end), sequence);
    if (instead !== null) this.#edits.push([start - HEADER_BYTES, end, instead]);
  }

  /** Keeps the text of what may change the session and could be said again; the others' is not looked at. */
  #look(bytes: Buffer, start: number, end: number, length: number): void {
    if (length > MOST_LOOKED_AT || end - start < length) {
      this.mayHaveMadeTables = true;
      return;
    }
    let from = start + 1;
    if ((this.capabilities & CLIENT_QUERY_ATTRIBUTES) !== 0) {
      // No attributes, one set of them. Where there are some, the text begins somewhere behind them.
      if (bytes[from] !== 0 || bytes[from + 1] !== 1) {
        this.#isForNext = isForNextTransaction(bytes.toString('latin1', from, end));
        this.mayHaveMadeTables = true;
        return;
      }
      from += 2;
    }
    const isOne = (this.capabilities & CLIENT_MULTI_STATEMENTS) === 0 || !hasMany(bytes, from, end);
    if (isOne && !mayMatter(bytes, from)) return;
    const text = bytes.toString('latin1', from, end);
    if (mayMakeTables(text)) this.mayHaveMadeTables = true;
    if (isUse(text) || isLastingSetting(text)) this.#text = text;
    else this.#isForNext = isForNextTransaction(text);
  }

  #completed(): void {
    const response = this.#response;
    if (response.failed) {
      // Of several statements in one, the first may have changed something.
      if (response.change !== null) this.#isPeculiar = true;
      return;
    }
    if ((response.status & SERVER_STATUS_IN_TRANS) !== 0) this.#awaitsTransaction = false;
    else if (this.#isForNext) this.#awaitsTransaction = true;
    if (this.#command === COM.stmtPrepare) this.#statements.set(response.statement, this.#prepared);
    if (this.#command === COM.setOption) this.#optionSet();
    if (this.#command === COM.resetConnection) {
      this.#statements.clear();
      this.#settings = [AS_AFTER_RESET];
      this.#isPeculiar = false;
      this.#awaitsTransaction = false;
      this.isFresh = true;
      return;
    }
    const { change } = response;
    if (change === null || (!change.state && change.schema === null)) return;
    const isUseOf = this.#command === COM.initDb || isUse(this.#text);
    if (this.#wasSilent) {
      // It may be about something that came before.
      this.#isPeculiar = true;
    } else if (isUseOf && change.schema !== null && this.#login !== null) {
      this.#login = { ...this.#login, database: Buffer.from(change.schema, 'utf8') };
    } else if (this.#text !== '' && !isUseOf && this.#settings.length < MOST_SETTINGS) {
      this.#settings = [...this.#settings.filter((it) => it !== this.#text), this.#text];
    } else {
      this.#isPeculiar = true;
    }
  }

  /** It changes what the client said at its login, and no tracker tells. A reset leaves it as it is. */
  #optionSet(): void {
    if (this.#login === null) return;
    const others = this.#login.capabilities & ~CLIENT_MULTI_STATEMENTS;
    const isOn = this.#option === MYSQL_OPTION_MULTI_STATEMENTS_ON;
    const capabilities = (others | (isOn ? CLIENT_MULTI_STATEMENTS : 0)) >>> 0;
    this.#login = { ...this.#login, capabilities };
  }
}

function hasMany(bytes: Buffer, from: number, end: number): boolean {
  const at = bytes.indexOf(0x3b, from);
  return at !== -1 && at < end;
}

/** SET, USE, CREATE or CALL by two letters, or white space or a comment before them: most statements are none of these. */
function mayMatter(bytes: Buffer, at: number): boolean {
  const [first = 0, third = 0] = [bytes[at], bytes[at + 2]];
  // # - /
  if (first <= 0x20 || first === 0x23 || first === 0x2d || first === 0x2f) return true;
  const [s, t, u, e, c, l] = [0x73, 0x74, 0x75, 0x65, 0x63, 0x6c];
  const [lower, lowerThird] = [first | 0x20, third | 0x20];
  if (lower === c) return lowerThird === e || lowerThird === l;
  return (lower === s && lowerThird === t) || (lower === u && lowerThird === e);
}

function negotiated(greeting: Greeting | null, login: LoginRequest | null): number {
  return greeting === null || login === null
    ? 0
    : (greeting.capabilities & login.capabilities) >>> 0;
}
