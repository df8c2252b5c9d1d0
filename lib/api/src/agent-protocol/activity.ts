/**
 * `radondb top` and `radondb kill-session`. The agent's connections are exempt from
 * `max_connections`.
 */
import { type Static, Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { refusing } from './protocol-error.ts';

/** NULL is the empty string. Clients read columns by position, so a new column goes last. */
const rows = Type.Array(Type.Array(Type.String()));
const activityRows = Type.Object({
  server: rows,
  ownQuestions: rows,
  rowLocks: rows,
  metadataLocks: rows,
  sessions: rows,
  digests: rows,
  /** User names and the people whose personal accounts they are. */
  people: Type.Optional(rows),
  /**
   * InnoDB's transactions: the session, the record that it waits for, whether it keeps a snapshot,
   * its changed rows, and the server's history list length. An agent of 0.6.0 omits them.
   */
  transactions: Type.Optional(rows),
  /** User names and their connection limits. An agent of 0.6.0 omits them. */
  limits: Type.Optional(rows),
});
const id = Type.Integer({ minimum: 1, maximum: 2 ** 32 });
/** The Kubernetes identity that the caller states, for the log. */
const by = Type.Optional(Type.String({ maxLength: 1024 }));
const killRequest = Type.Object({ id, by });
const killManyRequest = Type.Object({ ids: Type.Array(id), isQueryOnly: Type.Boolean(), by });
const rowsAnswer = Type.Object({ rows });
const killAnswer = Type.Object({ user: Type.String() });

export type ActivityRows = Static<typeof activityRows>;
export type KillSessionRequest = Static<typeof killRequest>;
export type KillSessionAnswer = Static<typeof killAnswer>;

export const parseActivityRows = makeParser(activityRows, refusing('ActivityRows'));
export const parseKillSessionRequest = makeParser(killRequest, refusing('KillSessionRequest'));
export const parseKillSessionAnswer = makeParser(killAnswer, refusing('KillSessionAnswer'));
export const parseKillSessionsRequest = makeParser(killManyRequest, refusing('KillSessions'));
export const parseRowsAnswer = makeParser(rowsAnswer, refusing('RowsAnswer'));
