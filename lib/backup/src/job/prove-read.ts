/** Reads one side of a proof. */
import { createHmac } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { type BackupManifest, backupFolder } from '@radondb/api/backup';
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
import { countReaders, poolArgs, READ_AHEAD } from '../restore/replay-size.ts';
import type { Job } from './job.ts';
import { digestOfObjects } from './journal.ts';

const ARGS = [
  '--performance-schema=OFF',
  '--event-scheduler=OFF',
  '--loose-mysql-native-password=ON',
  '--max-allowed-packet=1G',
  // Each table is read once, and the Job has little memory.
  '--table-open-cache=400',
  ...READ_AHEAD.map((setting) => `--${setting}`),
];

export interface Side extends Awaited<ReturnType<typeof fingerprintData>> {
  readonly accounts: Fingerprint;
}

interface SideOptions {
  readonly place: Workplace;
  readonly folder: string;
  /** The data must have the GTID set of this backup. */
  readonly target: BackupManifest;
  /** What messages call the data, unless it is that backup. */
  readonly name?: string;
  readonly journal: Map<string, string>;
}

export async function readSide(job: Job, options: SideOptions): Promise<Side> {
  const { place, folder, target, name = `backup ${target.id}`, journal } = options;
  const { settings } = target.mysql;
  const args = [...ARGS, ...poolArgs(await job.serverMemory?.(), target.data.diskBytes)];
  const start = { folder, settings, args, hasBinlog: false, signal: job.signal };
  job.report({ phase: 'Comparing', message: `Reading ${name}` });
  return await withPrivateServer(place, start, async ({ sql, login, stop }) => {
    const result = await withSessions(job.signal, async (signal) => {
      const first = await openReader(login, signal);
      const gtids = await executedGtids(first);
      if (!equalGtids(parseGtidSet(gtids), parseGtidSet(target.gtids)))
        throw new Error(`The GTID set of ${name} is ${gtids} instead of ${target.gtids}`);
      const length = countReaders(availableParallelism()) - 1;
      const others = await Promise.all(Array.from({ length }, () => openReader(login, signal)));
      const atMs = Date.parse(target.consistentAt);
      const onProgress = ({ percent }: { readonly percent: number }): void =>
        job.report({ phase: 'Comparing', message: `Reading ${name}: ${percent}%` });
      const side = `${name} ${await first.value('SELECT @@version')}`;
      const data = await fingerprintData([first, ...others], atMs, onProgress, { journal, side });
      // A donor can have been cloned while it had stand-ins, which every restore removes.
      await sql.use({ what: `read ${name}`, deadlineMs: UNLIMITED_MS, signal }, async (session) => {
        await session.execute('FLUSH PRIVILEGES');
        await removeStandIns(session);
      });
      return { ...data, accounts: await fingerprintAccounts(first) };
    });
    await stop();
    return result;
  });
}

/** The key of an empty object that records a backup's content. It is keyed, so it confirms no guess. */
export function contentMark(
  target: BackupManifest,
  { fingerprint, accounts }: Side,
  identities: readonly string[],
): string {
  const hmac = createHmac('sha256', identities.join()).update(digestOfObjects([target]));
  const entries = [...fingerprint, ...accounts].map((it) => JSON.stringify(it));
  for (const entry of entries.toSorted()) hmac.update(entry);
  return `${backupFolder(target.timeline, target.id)}checked-content-1-${hmac.digest('hex')}`;
}
