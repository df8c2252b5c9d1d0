/**
 * Copies all user schemas of a live server into an empty one, as of one GTID set. It only reads
 * from the source. Run it in a worker process. See docs/design/row-copy.md.
 */
import type { CopyProgress } from '@radondb/api/agent-protocol';
import {
  type ByteConnection,
  findCorrections,
  type ServerLogin,
  SqlError,
} from '@radondb/mysql/client';
import { isDropped, openReader, TableWalk, withSessions } from '@radondb/mysql/rows';
import { limitGarbage, quoteName } from '@radondb/mysql/sql';
import { CopyError, sourceChanged } from './copy-error.ts';
import { type CopyLimits, RowCopy } from './copy-rows.ts';
import { openSnapshot } from './snapshot.ts';
import { fingerprint, readDefiners, readSourceSchema } from './source-schema.ts';
import {
  clearTarget,
  createPrograms,
  createTables,
  createViews,
  openLoader,
  withDefiners,
} from './target.ts';
import { watchTruncation } from './truncation.ts';

export interface CopyOptions extends CopyLimits {
  /** Each has a session on both servers. Default: 4. */
  readonly threads?: number | undefined;
  /** How long to wait for a moment in which a snapshot is possible. Default: 10 minutes. */
  readonly snapshotTimeoutMs?: number | undefined;
  readonly onProgress?: ((progress: CopyProgress) => void) | undefined;
}

export interface CopyResult {
  /** The transactions of the source that the copy contains. */
  readonly gtids: string;
  readonly tables: number;
  readonly rows: number;
  readonly bytes: number;
}

interface Logins {
  readonly source: ServerLogin;
  readonly target: ServerLogin;
}

/**
 * The target must be writable for its account and have no GTIDs. Its user schemas are dropped
 * first, so a failed copy can be repeated.
 *
 * @throws CopyError, or the reason of the signal
 */
export async function copySource(logins: Logins, options: CopyOptions): Promise<CopyResult> {
  limitGarbage(false);
  return await withSessions(options.signal, (signal) =>
    copy(logins, { ...options, signal }).catch((error: unknown) => {
      if (!(error instanceof SqlError)) throw error;
      throw new CopyError('COPY_FAILED', `The copy has failed: ${error.message}.`);
    }),
  );
}

async function copy(logins: Logins, options: CopyOptions): Promise<CopyResult> {
  const { signal, threads = 4, onProgress = () => {} } = options;
  const control = await openReader(logins.source, signal);
  const target = await openLoader(logins.target, signal);
  await clearTarget(target);
  const sessions = await Promise.all(
    Array.from({ length: threads }, async () => ({
      reader: await openReader(logins.source, signal),
      loader: await openLoader(logins.target, signal),
    })),
  );
  const readers = sessions.map(({ reader }) => reader);
  const snapshot = await takeSnapshot(logins.source, control, readers, options);
  const { schema, definers, gtids, wasTruncated } = snapshot;
  onProgress({ ...new TableWalk(schema.tables).progress(), phase: 'definitions', bytes: 0 });
  await createTables(target, schema, snapshot.corrections);
  // Everything is created before the rows, so that a definition that fails does so at once.
  await withDefiners(target, definers, async () => {
    await createPrograms(target, schema, schema.programs);
    await createViews(target, schema.views);
  });
  const triggers = schema.programs.filter(({ kind }) => kind === 'TRIGGER');
  for (const { schema: database, name } of triggers)
    await target.rows(`DROP TRIGGER ${quoteName(database, name)}`);
  const maxAllowedPacket = Number(await target.value('SELECT @@max_allowed_packet'));
  const rows = new RowCopy({ control, wasTruncated }, options, maxAllowedPacket);
  const walk = new TableWalk(schema.tables);
  await walk.run(
    sessions.map(({ reader, loader }) => rows.thread(reader, loader)),
    (progress) => onProgress({ ...progress, phase: 'rows', bytes: rows.bytes }),
  );
  await Promise.all([control, ...readers].map((session) => session.end()));
  onProgress({ ...walk.progress(), phase: 'programs', bytes: rows.bytes });
  await createPrograms(target, schema, triggers);
  await Promise.all([target, ...sessions.map(({ loader }) => loader)].map((it) => it.end()));
  return { gtids, tables: schema.tables.length, rows: walk.progress().rows, bytes: rows.bytes };
}

/** Definitions that are the same before and after the snapshot began are those of the snapshot. */
async function takeSnapshot(
  login: ServerLogin,
  control: ByteConnection,
  readers: readonly ByteConnection[],
  { signal, snapshotTimeoutMs: timeoutMs = 600_000, onProgress = () => {} }: CopyOptions,
) {
  try {
    const before = await readSourceSchema(control);
    const { tables } = before;
    const waiting = { ...new TableWalk(tables).progress(), phase: 'snapshot', bytes: 0 } as const;
    onProgress(waiting);
    const everything = new Map([...before.databases.keys()].map((name) => [name, null]));
    const corrections = await findCorrections(control, everything, 'read-only');
    const definers = await readDefiners(control);
    const onWait = (waitingFor: string): void => onProgress({ ...waiting, waitingFor });
    const request = { login, control, readers, tables, signal, timeoutMs, onWait };
    const wasTruncated = await watchTruncation(control, before.series);
    const gtids = await openSnapshot(request);
    await Promise.all(readers.map((reader) => reader.run('SAVEPOINT unlocked')));
    const schema = await readSourceSchema(control);
    if (fingerprint(schema) !== fingerprint(before)) throw sourceChanged('A definition');
    return { schema, corrections, definers, gtids, wasTruncated };
  } catch (error) {
    throw error instanceof SqlError && isDropped(error.errno) ? sourceChanged('A table') : error;
  }
}
