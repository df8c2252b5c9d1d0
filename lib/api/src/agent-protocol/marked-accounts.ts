/** What the controller needs to check a cluster's accounts against its spec and its objects. */
import { type Static, Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { flag, text, textOrNull } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** What the last check recorded in the account's attribute. */
export const sweepNoteSchema = Type.Object({
  /** The UID of the MysqlCluster that is responsible for the account. */
  cluster: textOrNull,
  /** The account stays open without a MysqlUser. */
  keep: flag,
  /** The owner's UID at the time when the account was locked because of its namespace. */
  suspendedUid: textOrNull,
});

const markedAccountSchema = Type.Object({
  user: text,
  host: text,
  /** The UID is empty after a restore, until an object takes the account over. */
  owner: Type.Object({ name: text, uid: text }),
  retained: flag,
  locked: flag,
  /** The schemas on which it has any privilege; `*` stands for global privileges. */
  schemas: Type.Array(text),
  /** It may use the binlog endpoint. */
  binlog: Type.Optional(flag),
  note: sweepNoteSchema,
});

const markedAccountsSchema = Type.Object({
  /** The accounts that a MysqlUser has, or once had. */
  accounts: Type.Array(markedAccountSchema),
  /**
   * The schemas that a MysqlDatabase has or has retained, each with that object's `NAMESPACE/NAME`.
   */
  claims: Type.Array(Type.Object({ schema: text, owner: text })),
  /** The server stores schema names in lower case. */
  isLowerCase: flag,
});

export type SweepNote = Readonly<Static<typeof sweepNoteSchema>>;
export type MarkedAccount = Readonly<Static<typeof markedAccountSchema>>;
export type MarkedAccounts = Readonly<Static<typeof markedAccountsSchema>>;

export const parseMarkedAccounts = makeParser(markedAccountsSchema, refusing('MarkedAccounts'));
