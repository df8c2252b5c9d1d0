/** Copies a member into a folder with CLONE, through an empty server. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  CloneError,
  isDonorBusy,
  OWN_DEFAULTS,
  only,
  quote,
  quoteAccount,
  Sessions,
} from '@radondb/mysql/client';
import {
  DATA_SETTINGS,
  initializeServer,
  type PrivateServer,
  readReplaySettings,
  UNLIMITED_MS,
  type Workplace,
  withPrivateServer,
} from '@radondb/mysql/server';
import { anySignal, codeOf, messageOf } from '@radondb/runtime';
import { BackupError } from '../errors.ts';
import type { BackupSource, Donor, Job } from './job.ts';

/** A recipient needs every plugin that is active on the donor. */
const PLUGINS = '--plugin-load=semisync_source.so;semisync_replica.so;mysql_clone.so';
/** The empty server is thrown away, so nothing of it has to be durable. */
const SCRATCH_ARGS = ['--innodb-flush-method=nosync', '--innodb-doublewrite=OFF'];
const INTERRUPTED = /could not find existing clone/;
/** A donor serves one clone at a time, and does not show how far that one has come. */
const BUSY_PATIENCE_MS = 24 * 3_600_000;
const DONOR_SILENCE_MS = 30_000;
const WATCH_MS = 500;
const QUERY_MS = 10_000;

export interface CloneOrder {
  readonly place: Workplace;
  readonly source: BackupSource;
  readonly donor: Donor;
  readonly folder: string;
  readonly maxBytesPerSecond?: number | undefined;
}

/**
 * Resolves to the donor's settings, and to its time at the end of the clone.
 * @throws BackupError CloneFailed or VolumeTooSmall
 */
export async function cloneDonor(
  job: Job,
  order: CloneOrder,
): Promise<{ settings: Record<string, string>; donorMs: number }> {
  const { place, donor } = order;
  const donorSql = await sessionsOf(donor);
  const folder = join(place.directory, 'scratch');
  try {
    const settings = await readSettings(donorSql, job.signal);
    const offsetMs = (await readTime(donorSql, job.signal)) - performance.now();
    const scratch = { folder, settings, signal: job.signal, args: SCRATCH_ARGS };
    await initializeServer(place, scratch);
    await withPrivateServer(place, { ...scratch, args: [...SCRATCH_ARGS, PLUGINS] }, ({ sql }) =>
      cloneWhenFree(job, order, { sql, donorSql }),
    );
    return { settings, donorMs: offsetMs + performance.now() };
  } catch (cause) {
    job.signal.throwIfAborted();
    if (cause instanceof BackupError) throw cause;
    const hint = INTERRUPTED.test(messageOf(cause))
      ? 'it was restarted or changed its role during the clone. '
      : '';
    const problem = `Cannot clone ${donor.member}: ${hint}${messageOf(cause)}`;
    throw new CloneError(problem, { cause }).hasNoRoom
      ? new BackupError('VolumeTooSmall', `The volume of the Job is too small. ${problem}`)
      : new BackupError('CloneFailed', problem, { cause });
  } finally {
    donorSql.close();
    await rm(folder, { recursive: true, force: true });
  }
}

interface Connections {
  readonly sql: PrivateServer['sql'];
  readonly donorSql: PrivateServer['sql'];
}

async function sessionsOf({ host, port, user, password, caFile }: Donor): Promise<Sessions> {
  const ssl = { ca: await readFile(caFile, 'utf8') };
  return new Sessions({ host, port, user, password, ssl }, OWN_DEFAULTS);
}

export async function readDonorSettings(
  donor: Donor,
  signal: AbortSignal,
): Promise<Record<string, string>> {
  const sql = await sessionsOf(donor);
  return await readSettings(sql, signal).finally(() => sql.close());
}

async function readSettings(sql: Sessions, signal: AbortSignal): Promise<Record<string, string>> {
  const columns = [...DATA_SETTINGS, 'innodb_strict_mode'].map((it) => `@@GLOBAL.${it} AS ${it}`);
  const what = 'read the settings of the donor';
  return await sql.use({ what, deadlineMs: QUERY_MS, signal }, async (session) => {
    const row = only(await session.rows(`SELECT ${columns.join(', ')}`), what);
    const entries = Object.entries(row).map(([name, value]) => [name, String(value ?? '')]);
    return { ...Object.fromEntries(entries), ...(await readReplaySettings(session)) };
  });
}

async function readTime(sql: Sessions, signal: AbortSignal): Promise<number> {
  const what = 'read the clock of the donor';
  const rows = await sql.use({ what, deadlineMs: QUERY_MS, signal }, (session) =>
    session.rows('SELECT @@SESSION.timestamp AS seconds'),
  );
  return Number(only(rows, what)['seconds']) * 1_000;
}

async function cloneWhenFree(job: Job, order: CloneOrder, connections: Connections): Promise<void> {
  for (const deadline = performance.now() + BUSY_PATIENCE_MS; ;) {
    try {
      return await clone(job, order, connections);
    } catch (error) {
      if (!isDonorBusy(error) || performance.now() > deadline) throw error;
    }
    job.report({ phase: 'Waiting', message: `${order.donor.member} is serving another clone` });
    await rm(order.folder, { recursive: true, force: true });
    await sleep(5_000, undefined, { signal: job.signal });
  }
}

async function clone(job: Job, order: CloneOrder, connections: Connections): Promise<void> {
  const { donor, folder, maxBytesPerSecond } = order;
  const { sql } = connections;
  const mibPerSecond = maxBytesPerSecond ? Math.max(1, Math.floor(maxBytesPerSecond / 2 ** 20)) : 0;
  const ended = new AbortController();
  await sql.use({ what: 'CLONE', deadlineMs: UNLIMITED_MS }, async (session) => {
    await session.execute(
      `SET GLOBAL clone_valid_donor_list=${quote(`${donor.host}:${donor.port}`)},
       GLOBAL clone_ssl_ca=${quote(donor.caFile)}, GLOBAL clone_max_data_bandwidth=${mibPerSecond}`,
    );
    const cloning = session.execute(
      `CLONE INSTANCE FROM ${quoteAccount(donor.user, donor.host)}:${donor.port}
       IDENTIFIED BY ${quote(donor.password)} DATA DIRECTORY=${quote(folder)} REQUIRE SSL`,
    );
    const signal = anySignal(job.signal, ended.signal);
    const heard = { atMs: performance.now() };
    const watchers = [
      followProgress(job, donor.member, sql, { signal, heard }),
      watchDonor(connections.donorSql, { signal, heard }),
      yieldToRebuild(order, signal),
    ];
    try {
      await Promise.race([cloning, ...watchers]);
    } catch (error) {
      // A clone that is cancelled releases the donor at once, unlike a recipient that is killed.
      const cancel = { what: 'cancel the clone', deadlineMs: QUERY_MS };
      await sql.use(cancel, (other) => other.execute(`KILL QUERY ${session.id}`)).catch(() => {});
      await Promise.race([cloning.catch(() => {}), sleep(3_000, undefined, { ref: false })]);
      throw error;
    } finally {
      ended.abort();
      await Promise.allSettled(watchers);
    }
  });
}

interface Watch {
  readonly signal: AbortSignal;
  /** When the donor last answered a query or sent data. */
  readonly heard: { atMs: number };
}

async function followProgress(
  job: Job,
  donor: string,
  sql: PrivateServer['sql'],
  { signal, heard }: Watch,
): Promise<never> {
  const query = `SELECT COALESCE(SUM(ESTIMATE), 0) AS total, COALESCE(SUM(DATA), 0) AS done
    FROM performance_schema.clone_progress`;
  for (let before = 0; ;) {
    await sleep(WATCH_MS, undefined, { signal });
    const use = { what: 'read the progress', deadlineMs: UNLIMITED_MS, signal };
    const row = only(await sql.use(use, (session) => session.rows(query)), use.what);
    const [bytesDone, bytesTotal] = [Number(row['done']), Number(row['total'])];
    if (bytesDone > before) heard.atMs = performance.now();
    before = bytesDone;
    job.report({ phase: 'Cloning', bytesDone, bytesTotal, message: `Cloning ${donor}` });
  }
}

/** MySQL itself would wait five minutes for a donor that has died. */
async function watchDonor(sql: PrivateServer['sql'], { signal, heard }: Watch): Promise<never> {
  for (;;) {
    await sleep(WATCH_MS, undefined, { signal });
    try {
      const use = { what: 'the donor stopped answering', deadlineMs: QUERY_MS, signal };
      await sql.use(use, (session) => session.rows('SELECT 1'));
      heard.atMs = performance.now();
    } catch (error) {
      if (performance.now() - heard.atMs > DONOR_SILENCE_MS) throw error;
    }
  }
}

/** B6: a member that needs the donor comes first, because commits may be waiting for it. */
async function yieldToRebuild({ source, donor }: CloneOrder, signal: AbortSignal): Promise<never> {
  for (;;) {
    await sleep(WATCH_MS, undefined, { signal });
    // The copy continues while the cluster has no primary.
    const check = await source.check(donor.member, '', signal).catch((error: unknown) => {
      if (codeOf(error) !== 'ClusterUnavailable') throw error;
      return null;
    });
    if (check?.donorNeeded) {
      const problem = `The backup was cancelled because a member must clone ${donor.member}`;
      throw new BackupError('ClusterUnavailable', problem);
    }
  }
}
