/** Restores, as the controller and the command line ask an agent for them. */
import { type Static, Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import type { BackupStoreSpec } from '../v1/backup-store.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import type { RestoreTo } from '../v1/restore-source.ts';
import { restoredSchema, restoreProgressSchema } from '../v1/restore-status.ts';
import { amount, count, flag, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

const storeSchema = Type.Unsafe<BackupStoreSpec>({ type: 'object' });

/** It carries the contents of Secrets, so that no pod has to restart to mount them. */
export const restoreSourceSchema = Type.Object({
  store: storeSchema,
  /** With this, `store` is empty. */
  past: Type.Optional(Type.Object({ store: storeSchema, asOf: text })),
  /** Added to a failure, and to the warnings of a restore to the end of the archive. */
  otherStores: Type.Optional(text),
  credentials: Type.Optional(Type.Record(text, text)),
  ca: Type.Optional(text),
  /** The text of an age identity file. */
  identity: Type.Optional(text),
  namespace: text,
  name: text,
  timeline: Type.Optional(text),
  /** Without `timeline`, only this timeline and the ones that it descends from are considered. */
  upToTimeline: Type.Optional(text),
  backup: Type.Optional(text),
});

const toSchema = Type.Unsafe<RestoreTo>({ type: 'object' });
const id = Type.String({ minLength: 1, maxLength: 63 });

const stageSchema = Type.Object({
  id,
  /** The timeline that the member must be on. */
  clusterId: text,
  /** The namespace of the restored cluster. */
  namespace: text,
  mysqlVersion: text,
  source: restoreSourceSchema,
  to: toSchema,
  ignoreConflicts: Type.Optional(flag),
  /** Present for a new cluster, whose members must have no data. */
  bootstrap: Type.Optional(
    Type.Object({
      supersedes: Type.Optional(text),
      /** If the store has nothing of the source cluster, an empty server is staged. */
      mayStartEmpty: Type.Optional(flag),
    }),
  ),
});

const idSchema = Type.Object({ id });

export const restoreReportSchema = Type.Object({
  id,
  /**
   * `staged`: the data is ready beside the member's own. `applied`: it has replaced that data,
   * which is kept if there was any. `undone`: the kept data is in use again.
   */
  state: Type.Enum(['running', 'failed', 'staged', 'applied', 'undone'], { type: 'string' }),
  /** Whether the data from before an applied restore is kept. */
  hasUndo: Type.Optional(flag),
  progress: Type.Optional(restoreProgressSchema),
  restored: Type.Optional(restoredSchema),
  /** Instead of `restored`: the store had nothing, and the data is that of a new server. */
  isEmpty: Type.Optional(flag),
  /** `mayPass`: the same request can succeed later, as when the store was unreachable. */
  failure: Type.Optional(Type.Object({ reason: text, message: text, mayPass: flag })),
});

const planRequestSchema = Type.Object({
  source: restoreSourceSchema,
  to: toSchema,
  /** The cluster that is going to be created. */
  into: Type.Optional(Type.Object({ namespace: text, name: text })),
});

const planAnswerSchema = Type.Object({
  timeline: text,
  backup: Type.Object({
    id: text,
    consistentAt: text,
    mysqlVersion: text,
    settings: Type.Record(text, text),
    storedBytes: count,
    diskBytes: count,
    encrypted: flag,
    /** age public keys. */
    recipients: Type.Optional(Type.Array(text)),
  }),
  segments: count,
  segmentBytes: count,
  /** The time up to which the archive is complete from that backup. */
  recoverableUntil: text,
  /** What the user must know before restoring, such as transactions that are left out. */
  warnings: Type.Optional(Type.Array(text)),
  /** The last recorded spec, without `initSql` and `pod`. Absent if none can be read. */
  spec: Type.Optional(Type.Unsafe<MysqlCluster['spec']>({ type: 'object' })),
  /** The newest timeline that an earlier cluster with the name of `into` has left in the store. */
  supersedes: Type.Optional(text),
});

const findRequestSchema = Type.Object({
  source: restoreSourceSchema,
  /** Absent with `table`. */
  match: Type.Optional(Type.String({ minLength: 1, maxLength: 1_000 })),
  table: Type.Optional(Type.Object({ schema: text, name: text })),
  /** With `table`: leaves out changes of fewer rows. */
  minRows: Type.Optional(count),
  /** After this long, the answer may stop early and have `resumeUs`. */
  searchMs: Type.Optional(amount),
  sinceUs: Type.Optional(amount),
  untilUs: Type.Optional(amount),
  limit: Type.Integer({ minimum: 1, maximum: 1_000 }),
});

const foundSchema = Type.Object({ time: text, gtid: text, schema: text, statement: text });

/** What one transaction did to a table: a statement, or all its row changes of one kind. */
const changeSchema = Type.Object({
  time: text,
  gtid: text,
  schema: text,
  table: text,
  /** INSERT, UPDATE, DELETE, or the first word of `statement`. */
  kind: text,
  rows: Type.Optional(count),
  statement: Type.Optional(text),
});

const findAnswerSchema = Type.Object({
  timeline: text,
  /** The newest matches, oldest first. */
  statements: Type.Array(foundSchema),
  /** The same for a request with `table`. */
  changes: Type.Optional(Type.Array(changeSchema)),
  /** The search is unfinished. It continues with this as `untilUs`. */
  resumeUs: Type.Optional(amount),
  /** Whether there may be earlier matches beyond the limit. */
  isLimited: flag,
  /** Why segments could not be searched. */
  problems: Type.Array(text),
});

export type RestoreSource = Static<typeof restoreSourceSchema>;
export type StageRestoreRequest = Static<typeof stageSchema>;
export type RestoreId = Static<typeof idSchema>;
export type RestoreReport = Static<typeof restoreReportSchema>;
export type PlanRestoreRequest = Static<typeof planRequestSchema>;
export type PlanRestoreAnswer = Static<typeof planAnswerSchema>;
export type FindRequest = Static<typeof findRequestSchema>;
export type FindAnswer = Static<typeof findAnswerSchema>;
export type FoundStatement = Static<typeof foundSchema>;
export type FoundChange = Static<typeof changeSchema>;

/** A key for removing duplicate matches. */
export function foundKey(found: FoundStatement | FoundChange): string {
  return 'kind' in found ? [found.gtid, found.kind, found.schema, found.table].join() : found.gtid;
}

/** These throw a ProtocolError that lists everything that is wrong. */
export const parseStageRestoreRequest = makeParser(stageSchema, refusing('StageRestoreRequest'));
export const parseRestoreId = makeParser(idSchema, refusing('RestoreId'));
export const parseRestoreReport = makeParser(restoreReportSchema, refusing('RestoreReport'));
export const parsePlanRestoreRequest = makeParser(
  planRequestSchema,
  refusing('PlanRestoreRequest'),
);
export const parsePlanRestoreAnswer = makeParser(planAnswerSchema, refusing('PlanRestoreAnswer'));
export const parseFindRequest = makeParser(findRequestSchema, refusing('FindRequest'));
export const parseFindAnswer = makeParser(findAnswerSchema, refusing('FindAnswer'));
