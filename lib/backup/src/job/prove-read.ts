/** Reads one side of a proof. The digests stay in memory, because the backup may be encrypted. */
import { availableParallelism } from 'node:os';
import type { BackupManifest } from '@radondb/api/backup';
import { equalGtids, parseGtidSet } from '@radondb/api/gtid';
import { removeStandIns } from '@radondb/mysql/accounts';
import {
  executedGtids,
  type Fingerprint,
  fingerprintAccounts,
  fingerprintData,
  openReader,
  withSessions,
} from '@radondb/mysql/rows';
import { UNLIMITED_MS, type Workplace, withPrivateServer } from '@radondb/mysql/server';
import type { Job } from './job.ts';

const MAX_THREADS = 4;
const ARGS = [
  '--performance-schema=OFF',
  '--event-scheduler=OFF',
  '--loose-mysql-native-password=ON',
  '--max-allowed-packet=1G',
  // Each table is read once, and the Job has little memory.
  '--table-open-cache=400',
];

export interface Side extends Awaited<ReturnType<typeof fingerprintData>> {
  readonly accounts: Fingerprint;
}

interface SideOptions {
  readonly place: Workplace;
  readonly folder: string;
  /** The data must have the GTID set of this backup. */
  readonly target: BackupManifest;
  /** What messages call the data. */
  readonly name: string;
}

export async function readSide(job: Job, options: SideOptions): Promise<Side> {
  const { place, folder, target, name } = options;
  const { settings } = target.mysql;
  const start = { folder, settings, args: ARGS, hasBinlog: false, signal: job.signal };
  job.report({ phase: 'Comparing', message: `Reading ${name}` });
  return await withPrivateServer(place, start, ({ sql, login }) =>
    withSessions(job.signal, async (signal) => {
      const first = await openReader(login, signal);
      const gtids = await executedGtids(first);
      if (!equalGtids(parseGtidSet(gtids), parseGtidSet(target.gtids)))
        throw new Error(`The GTID set of ${name} is ${gtids} instead of ${target.gtids}`);
      const length = Math.min(MAX_THREADS, availableParallelism()) - 1;
      const others = await Promise.all(Array.from({ length }, () => openReader(login, signal)));
      const atMs = Date.parse(target.consistentAt);
      const data = await fingerprintData([first, ...others], atMs, (it) => {
        const message = `Reading ${name}: ${it.percent}%, ${it.tablesDone} of ${it.tablesTotal} tables`;
        job.report({ phase: 'Comparing', message });
      });
      // A donor can have been cloned while it had stand-ins, which every restore removes.
      await sql.use({ what: `read ${name}`, deadlineMs: UNLIMITED_MS, signal }, async (session) => {
        await session.execute('FLUSH PRIVILEGES');
        await removeStandIns(session);
      });
      return { ...data, accounts: await fingerprintAccounts(first) };
    }),
  );
}
