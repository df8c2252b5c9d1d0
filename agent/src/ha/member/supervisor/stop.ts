/** The shutdown of mysqld, and the warning that follows an unclean one. */
import type { Finding } from '@radondb/api';
import { writtenBytes } from '@radondb/mysql/server';
import { type Clock, type Logger, messageOf } from '@radondb/runtime';
import type { MemberFile, MemberRecord } from '../../disk/member-file.ts';
import type { ControlledMysqld } from '../../ports.ts';
import type { LongWork } from '../long-work.ts';

const WARN_FOR_MS = 24 * 3_600_000;
const PROGRESS_EVERY_MS = 1_000;

interface Ports {
  readonly server: ControlledMysqld;
  readonly file: MemberFile;
  readonly clock: Clock;
  readonly log: Logger;
  readonly work: LongWork;
}

export async function stopAndRecord(ports: Ports, withinMs: number): Promise<void> {
  const { server, file, clock, log } = ports;
  const beganAtMs = clock.monotonicMs();
  const count = (file.record.uncleanStop?.count ?? 0) + 1;
  // Recorded in advance, because the kubelet may kill the agent too.
  const recorded = file
    .update({ uncleanStop: { atMs: clock.unixMs(), count } })
    .catch((error: unknown) => log.warn({ error: messageOf(error) }, 'cannot save member.json'));
  // If mysqld is already down, nothing proves that its relay log is synced (I8).
  const how = server.state === 'up' ? await stopVisibly(ports, withinMs) : 'killed';
  await recorded;
  if (how !== 'killed')
    await file.update({
      stoppedAndSynced: true,
      ...(how === 'clean' && { uncleanStop: undefined }),
    });
  const fields = { how, tookMs: Math.round(clock.monotonicMs() - beganAtMs) };
  if (how === 'clean') log.info(fields, 'mysqld has stopped');
  else log.warn(fields, 'mysqld has stopped uncleanly; its next start runs crash recovery');
}

export async function stopVisibly(
  { server, work }: Ports,
  withinMs: number,
): ReturnType<ControlledMysqld['stop']> {
  const before = writtenBytes(server.pid);
  return await work.track('shutting down mysqld', async (report) => {
    const show = async (): Promise<void> => {
      const bytes = (await writtenBytes(server.pid)) - (await before);
      if (bytes >= 0) report(`${Math.round(bytes / 1024 ** 2)} MiB written`);
    };
    const timer = setInterval(() => void show(), PROGRESS_EVERY_MS);
    return await server.stop(withinMs).finally(() => clearInterval(timer));
  });
}

export function uncleanStopFindings(
  { uncleanStop }: MemberRecord,
  nowMs: number,
): readonly Finding[] {
  if (uncleanStop === undefined || nowMs - uncleanStop.atMs > WARN_FOR_MS) return [];
  const reason = uncleanStop.count > 1 ? 'MysqldKilledRepeatedly' : 'MysqldKilled';
  const message = `the shutdown of mysqld at ${new Date(uncleanStop.atMs).toISOString()} did not finish, which causes a crash recovery. If it ran out of time, raise spec.pod.terminationGracePeriodSeconds`;
  return [{ type: 'UncleanShutdown', status: 'True', reason, message }];
}
