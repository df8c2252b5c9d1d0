/** A session's prepared statements. After a move, the client keeps using the IDs that it knows. */
import { Cursor } from './cursor.ts';
import { CLIENT_QUERY_ATTRIBUTES, COM, FULL_PACKET } from './flags.ts';
import { UnmovableError } from './obstacle.ts';
import type { SessionChange } from './response.ts';
import type { TextPool } from './text-pool.ts';
import { mayReadUserVariable, type Traits } from './traits.ts';

/** With the default schema, these decide what the text of a statement means. */
export const CONTEXT_VARIABLES = [
  'sql_mode',
  'character_set_client',
  'collation_connection',
] as const;
export const CONTEXT = ['schema', ...CONTEXT_VARIABLES] as const;

export type ContextValues = Readonly<Record<(typeof CONTEXT)[number], string>>;
/**
 * Statements share an entry for as long as it is unchanged, so its value can be filled in later.
 */
type Context = Readonly<Record<keyof ContextValues, { value: string | undefined }>>;

export interface Statement {
  /** One character for each byte. Null if it was too large to record. */
  readonly text: string | null;
  readonly traits: Traits;
  readonly context: Context;
  readonly parameters: number;
  /** Null from a move until the present server has prepared it. */
  serverId: number | null;
  /** Two bytes for each parameter. Clients send them again only when they change. */
  types: string | null;
  serverHasTypes: boolean;
}

export const SESSION_BYTES = 4 * 1024 ** 2;
const ID_AT = 5;
/** No server has a statement with this ID. */
const NO_STATEMENT = 0;
const CURSOR_TYPES = 0x07;
const USES: ReadonlySet<number | undefined> = new Set([
  COM.stmtExecute,
  COM.stmtFetch,
  COM.stmtSendLongData,
  COM.stmtReset,
]);

export class Statements {
  readonly #all = new Map<number, Statement>();
  /** Those with an open cursor or with parameter data that no execution has used yet. */
  readonly #inUse = new Set<Statement>();
  readonly #texts: TextPool;
  #bytes = 0;
  #context: Context = contextOf(() => ({ value: undefined }));
  #highestId = 0;
  /** What is added to the ID of a new statement, so that it differs from all earlier ones. */
  #offset = 0;

  constructor(texts: TextPool) {
    this.#texts = texts;
  }

  get size(): number {
    return this.#all.size;
  }

  get areInUse(): boolean {
    return this.#inUse.size > 0;
  }

  get areTranslated(): boolean {
    return this.#offset > 0;
  }

  /** The statement that a COM_STMT_* packet names. */
  namedIn(head: Buffer): Statement | undefined {
    return head.length < ID_AT + 4 ? undefined : this.#all.get(head.readUInt32LE(ID_AT));
  }

  /** The statement that the server must prepare before it gets this command. */
  missingFor(head: Buffer): Statement | undefined {
    if (this.#offset === 0 || !USES.has(head[4])) return undefined;
    const statement = this.namedIn(head);
    return statement?.serverId === null ? statement : undefined;
  }

  /** Whether the session is known to have the context in which the statement was prepared. */
  isInContext({ context }: Statement): boolean {
    return CONTEXT.every((name) => context[name].value === this.#context[name].value);
  }

  /** The server does not get this command, but the client will not repeat its parameter types. */
  skip(head: Buffer, statement: Statement, capabilities: number): void {
    if (head[4] !== COM.stmtExecute || statement.parameters === 0) return;
    withTypes(head, statement, (capabilities & CLIENT_QUERY_ATTRIBUTES) !== 0);
    statement.serverHasTypes = false;
  }

  /** Translates the ID in the first packet of a successful COM_STMT_PREPARE. */
  renumber(answer: Buffer): void {
    answer.writeUInt32LE(answer.readUInt32LE(ID_AT) + this.#offset, ID_AT);
  }

  add(id: number, prepared: Pick<Statement, 'text' | 'traits' | 'parameters'>): void {
    const fits = sizeOf(prepared) <= SESSION_BYTES - this.#bytes;
    const statement = {
      ...prepared,
      text: fits && prepared.text !== null ? this.#texts.take(prepared.text) : null,
      context: this.#context,
      serverId: id - this.#offset,
      types: null,
      serverHasTypes: false,
    };
    this.#bytes += sizeOf(statement);
    this.#all.set(id, statement);
    this.#highestId = Math.max(this.#highestId, id);
  }

  /** A COM_STMT_* packet as the present server needs it. @throws UnmovableError */
  translate(head: Buffer, capabilities: number): Buffer {
    if (head.length < ID_AT + 4) return head;
    const statement = this.namedIn(head);
    const command = head[4];
    if (statement !== undefined) {
      if (asksForCursor(head) || command === COM.stmtSendLongData) this.#inUse.add(statement);
      else if (command !== COM.stmtFetch) this.release(statement);
      if (command === COM.stmtClose) {
        this.#all.delete(head.readUInt32LE(ID_AT));
        this.#forget(statement);
      } else if (statement.serverId === null) throw new UnmovableError('PreparedStatement');
    }
    if (this.areTranslated) head.writeUInt32LE(statement?.serverId ?? NO_STATEMENT, ID_AT);
    if (command !== COM.stmtExecute || !statement?.parameters || statement.text === null)
      return head;
    return withTypes(head, statement, (capabilities & CLIENT_QUERY_ATTRIBUTES) !== 0);
  }

  /** The statement has no open cursor. */
  release(statement: Statement): void {
    this.#inUse.delete(statement);
  }

  /** Forgets all statements, after the server has deallocated them. */
  clear(): void {
    for (const statement of this.#all.values()) this.#forget(statement);
    this.#all.clear();
    this.#inUse.clear();
    this.forgetContext();
  }

  /** The context may have changed without a report. */
  forgetContext(): void {
    this.#context = contextOf(() => ({ value: undefined }));
  }

  follow(change: SessionChange): void {
    for (const name of CONTEXT) {
      const value = change.get(name);
      // SET NAMES reports the character set, but not the collation.
      const hasChanged =
        value === undefined
          ? name === 'collation_connection' && change.has('character_set_connection')
          : value !== this.#context[name].value;
      if (hasChanged) this.#context = { ...this.#context, [name]: { value } };
    }
  }

  /** The statements, grouped by the context in which they were prepared. @throws UnmovableError */
  byContext(present: ContextValues): (readonly [ContextValues, Statement[]])[] {
    for (const name of CONTEXT) this.#context[name].value ??= present[name];
    const groups = Map.groupBy(this.#all.values(), ({ context }) => context);
    return [...groups].map(([context, statements]) => {
      if (statements.some(({ text }) => text === null)) throw new UnmovableError('StateTooLarge');
      // MySQL fixes the type of a user variable when it prepares a statement.
      if (statements.some(({ text }) => mayReadUserVariable(text ?? '')))
        throw new UnmovableError('PreparedStatement', 'it uses a user variable');
      if (CONTEXT.some((name) => context[name].value === undefined))
        throw new UnmovableError('PreparedStatement');
      return [contextOf((name) => context[name].value ?? ''), statements];
    });
  }

  /** @param ids the ID of each statement that the new server has prepared */
  moved(ids: ReadonlyMap<Statement, number>): void {
    this.#offset = this.#highestId;
    for (const statement of this.#all.values()) {
      statement.serverId = ids.get(statement) ?? null;
      statement.serverHasTypes = false;
    }
  }

  #forget(statement: Statement): void {
    this.#bytes -= sizeOf(statement);
    if (statement.text !== null) this.#texts.release(statement.text);
  }
}

export function asksForCursor(head: Buffer): boolean {
  return head[4] === COM.stmtExecute && ((head[ID_AT + 4] ?? 0) & CURSOR_TYPES) !== 0;
}

export function contextOf<Value>(
  entryOf: (name: keyof ContextValues) => Value,
): Readonly<Record<keyof ContextValues, Value>> {
  const entries = CONTEXT.map((name) => [name, entryOf(name)]);
  return Object.fromEntries(entries) as Record<keyof ContextValues, Value>;
}

function sizeOf({ text, parameters }: Pick<Statement, 'text' | 'parameters'>): number {
  return text === null ? 0 : text.length + 2 * parameters;
}

/** Records the parameter types of a COM_STMT_EXECUTE, or inserts them if the server lacks them. */
function withTypes(head: Buffer, statement: Statement, hasNames: boolean): Buffer {
  const { parameters, types } = statement;
  // After the ID come the flags and the iteration count.
  const cursor = new Cursor(head, ID_AT + 9);
  const count = hasNames ? cursor.length() : parameters;
  cursor.skip(Math.ceil(count / 8));
  if (cursor.int(1) !== 0) {
    const sent = Buffer.allocUnsafe(2 * parameters);
    for (let at = 0; at < sent.length; at += 2) {
      sent.writeUInt16LE(cursor.int(2), at);
      if (hasNames) cursor.skip(cursor.length());
    }
    statement.types = sent.toString('latin1');
    statement.serverHasTypes = true;
    return head;
  }
  if (statement.serverHasTypes || types === null) return head;
  const inserted = Buffer.from(hasNames ? types.replaceAll(/../gs, '$&\0') : types, 'latin1');
  const length = head.readUIntLE(0, 3) + inserted.length;
  if (count !== parameters || length >= FULL_PACKET) throw new UnmovableError('PreparedStatement');
  const at = head.length - cursor.left;
  const whole = Buffer.concat([head.subarray(0, at), inserted, head.subarray(at)]);
  whole.writeUIntLE(length, 0, 3);
  whole[at - 1] = 1;
  statement.serverHasTypes = true;
  return whole;
}
