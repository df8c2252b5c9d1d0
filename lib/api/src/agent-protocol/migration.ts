/** A migration, as the controller asks the agents for it and as they report it. */
import { type Static, Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { SOURCE_TLS_MODES, schemaSelectionSchema } from '../v1/migration.ts';
import {
  completedSchema,
  migrationProgressSchema,
  verificationSchema,
} from '../v1/migration-status.ts';
import { count, flag, port, text, textOrNull } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** It carries the contents of the Secret, so that no pod has to restart to mount or drop it. */
const sourceSchema = Type.Object({
  host: text,
  port,
  user: text,
  password: text,
  tls: Type.Object({
    mode: Type.Enum([...SOURCE_TLS_MODES], { type: 'string' }),
    ca: Type.Optional(text),
  }),
});

const settingsSchema = Type.Object({
  /** Changes with any of the other fields, and reveals nothing about the password. */
  revision: text,
  source: sourceSchema,
  /**
   * The cluster's namespace, whose MysqlUsers and MysqlDatabases may take over migrated objects.
   */
  namespace: text,
  /** The cluster's MySQL series. */
  series: text,
  maxBytesPerSecond: Type.Optional(count),
  /** Sent only to agents with `migration-schemas-v1`. Others would ignore it. */
  schemas: Type.Optional(schemaSelectionSchema),
  /** Sent only to agents with `migration-verify-load-v1`. */
  verifyLoadPercent: Type.Optional(count),
  /** A verification that answers another request is repeated. Empty: any verification counts. */
  verifyRequest: text,
  cutOver: flag,
  acceptReadOnly: flag,
  /**
   * The primary watches the source after the cutover. Otherwise the agent then forgets the
   * settings.
   */
  watch: Type.Optional(flag),
});

/** What only the lead knows. */
const activitySchema = Type.Object({
  isVerifying: Type.Optional(flag),
  /** What the snapshot of the copy, or the requested cutover, is waiting for. */
  waitingFor: Type.Optional(text),
  lagSeconds: Type.Optional(count),
  lagTransactions: Type.Optional(count),
  progress: Type.Optional(migrationProgressSchema),
  warnings: Type.Optional(Type.Array(text)),
  accountsWithoutLogin: Type.Optional(Type.Array(text)),
});

/** `MemberReport.migration`. */
export const migrationReportSchema = Type.Object({
  /** The revision of this agent's settings. They are lost when it restarts. */
  revision: textOrNull,
  /** According to the cluster log. */
  stage: Type.Enum(['copying', 'following', 'cutting-over', 'completed'], { type: 'string' }),
  verification: Type.Optional(verificationSchema),
  completed: Type.Optional(completedSchema),
  /** As they were at the cutover. */
  accountsWithoutLogin: Type.Optional(Type.Array(text)),
  activity: Type.Optional(activitySchema),
  /**
   * What the primary sees after the cutover. `isWritable` is absent while the source does not
   * answer.
   */
  source: Type.Optional(Type.Object({ isWritable: Type.Optional(flag), isWritten: flag })),
});

/** The lead reports it as the finding `MigrationBlocked`. */
export interface MigrationProblem {
  readonly reason: string;
  readonly message: string;
}

export type MigrationSettings = Static<typeof settingsSchema>;
export type MigrationActivity = Static<typeof activitySchema>;
export type MigrationReport = Static<typeof migrationReportSchema>;

/** @throws ProtocolError listing everything that is wrong. */
export const parseMigrationSettings = makeParser(settingsSchema, refusing('MigrationSettings'));
