/** The JSON objects of a stored backup. See docs/reference/backup-format.md. */
import { type Static, Type } from 'typebox';
import { count, flag, text } from '../agent-protocol/parts.ts';
import { parseGtidSet } from '../gtid.ts';
import { isRecord } from '../record.ts';
import { makeParser } from '../schema/checker.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { BACKUP_ID_PATTERN } from '../v1/restore-source.ts';
import { BACKUP_FILES } from './layout.ts';

/** Readers ignore unknown fields, so the version changes only when they would misread a backup. */
export const BACKUP_FORMAT_VERSION = 2;
/** The format of `verified.json` and `failed.json`, which is independent of their backup's. */
export const VERDICT_FORMAT_VERSION = 1;

/** A stored object cannot be understood. */
export class BackupFormatError extends Error {
  override readonly name = 'BackupFormatError';
  readonly code: 'BACKUP_DAMAGED' | 'BACKUP_FORMAT_UNSUPPORTED';

  constructor(code: BackupFormatError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

const time = Type.String({
  pattern: String.raw`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$`,
  'x-radondb-message': 'must be a UTC time such as 2026-03-14T02:00:00Z',
});
export const backupIdSchema = Type.String({
  pattern: BACKUP_ID_PATTERN,
  'x-radondb-message': 'must be a backup ID such as 20260314T020000Z-5f3a9c1e',
});
export const timelineSchema = Type.Object({ namespace: text, name: text, clusterId: text });
/** The Backup resource that asked for the backup. */
export const ownerSchema = Type.Object({ name: text, uid: text });

const draftSchema = Type.Object({
  id: backupIdSchema,
  timeline: timelineSchema,
  owner: ownerSchema,
  /** The member that was cloned. */
  donor: text,
  /** Only in `snapshots/`: the VolumeSnapshot that has the data. */
  snapshot: Type.Optional(text),
  startedAt: time,
  /** The end of the clone. No transaction in the backup was committed later. */
  consistentAt: time,
  /** `gtid_executed` of the data. */
  gtids: text,
  /** Before the clone, the Job has compared the timeline with the cluster (B3). */
  historyChecked: Type.Optional(flag),
  mysql: Type.Object({
    /** Such as `9.7.4`. */
    version: text,
    /** The donor's values of the variables that starting the data or a replay depends on. */
    settings: Type.Record(Type.String(), text),
  }),
});

const sizes = {
  /** The total size of the files. */
  bytes: count,
  /** The disk space that they need, which is less if some are sparse. */
  diskBytes: count,
  /** The total size of the stored objects. */
  storedBytes: count,
  /** The age public keys. The list is empty if the objects are not encrypted. */
  recipients: Type.Array(text),
};
const sha256 = Type.String({ pattern: '^[0-9a-f]{64}$' });
/** An object in the folder of the backup, with its size and digest as it is stored. */
const objectSchema = Type.Object({
  file: Type.String({ pattern: '^[a-z][a-z0-9.-]*$' }),
  storedBytes: count,
  sha256,
});

const wholeSchema = Type.Object({
  formatVersion: Type.Literal(1),
  ...draftSchema.properties,
  data: Type.Object({
    file: Type.Enum([BACKUP_FILES.data, BACKUP_FILES.encryptedData], { type: 'string' }),
    sha256,
    ...sizes,
  }),
});

const partedSchema = Type.Object({
  formatVersion: Type.Literal(2),
  ...draftSchema.properties,
  data: Type.Object({
    fileList: objectSchema,
    /** Consecutive ranges of one tar stream. `bytes` is the length of the range. */
    parts: Type.Array(Type.Object({ ...objectSchema.properties, bytes: count })),
    ...sizes,
  }),
});

/** It is not in the manifest, because the names of tables must be encrypted too. */
const fileListSchema = Type.Object({
  /** The length of the tar stream. */
  bytes: count,
  /** The Unix time in its headers. */
  modifiedAt: count,
  /** In the order of the stream. `offset` is where the content of a file begins. */
  entries: Type.Array(
    Type.Object({ path: text, isFolder: flag, isSparse: flag, bytes: count, offset: count }),
  ),
});

const verifiedSchema = Type.Object({
  formatVersion: Type.Literal(VERDICT_FORMAT_VERSION),
  verifiedAt: time,
  /** The GTID set that the backup and the archive were restored to. */
  gtids: text,
  /** How many tables passed CHECK TABLE. */
  tables: count,
});

export type PartedManifest = Static<typeof partedSchema>;
export type BackupManifest = Static<typeof wholeSchema> | PartedManifest;
/** What is known of a backup before its upload. */
export type BackupDraft = Static<typeof draftSchema> & Pick<PartedManifest, 'formatVersion'>;
export type DataObject = Static<typeof objectSchema>;
export type FileList = Static<typeof fileListSchema>;
export type BackupVerified = Static<typeof verifiedSchema>;

export function dataObjectsOf(manifest: BackupManifest): readonly DataObject[] {
  if (manifest.formatVersion === 1) return [manifest.data];
  return [manifest.data.fileList, ...manifest.data.parts];
}

const parseWhole = makeParser(wholeSchema, damaged);
const parseParted = makeParser(partedSchema, damaged);
const parseEntries = makeParser(fileListSchema, damaged);

/** @throws BackupFormatError */
export const parseBackupManifest = versioned(
  (value): BackupManifest =>
    isRecord(value) && value['formatVersion'] === 2 ? parseParted(value) : parseWhole(value),
);
/** @throws BackupFormatError */
export const parseBackupVerified = versioned(makeParser(verifiedSchema, damaged));

/** @throws BackupFormatError, also for a path that leaves the data directory */
export function parseFileList(json: string): FileList {
  const list = parseEntries(attempt(() => JSON.parse(json) as unknown, 'it is not valid JSON'));
  const refuse = (path: string, problem: string): never => {
    throw new BackupFormatError('BACKUP_DAMAGED', `the path ${JSON.stringify(path)} ${problem}`);
  };
  let end = 0;
  for (const { path, bytes, offset } of list.entries) {
    if (path.split('/').some((name) => ['', '.', '..'].includes(name)))
      refuse(path, 'leaves the data directory');
    if (offset < end || offset + bytes > list.bytes) refuse(path, 'has an impossible offset');
    end = offset + bytes;
  }
  return list;
}

function versioned<T extends { gtids: string }>(parse: (value: unknown) => T) {
  return (json: string): T => {
    const value = attempt(() => JSON.parse(json) as unknown, 'it is not valid JSON');
    const version = isRecord(value) ? value['formatVersion'] : undefined;
    if (typeof version === 'number' && version > BACKUP_FORMAT_VERSION) {
      throw new BackupFormatError(
        'BACKUP_FORMAT_UNSUPPORTED',
        `it has format version ${version}, and this release reads only up to version ${BACKUP_FORMAT_VERSION}; use a newer release`,
      );
    }
    const parsed = parse(value);
    attempt(() => parseGtidSet(parsed.gtids), 'gtids is not a GTID set');
    return parsed;
  };
}

function attempt<T>(read: () => T, problem: string): T {
  try {
    return read();
  } catch {
    throw new BackupFormatError('BACKUP_DAMAGED', problem);
  }
}

function damaged(problems: readonly FieldProblem[]): BackupFormatError {
  const list = problems.map(({ field, message }) => `${field} ${message}`.trim());
  return new BackupFormatError('BACKUP_DAMAGED', list.join('; '));
}
