/** Turns a member whose volume went back into one that has lost its disk, but keeps its data (I14). */
import type { MemberFile } from '../../disk/member-file.ts';
import { moveRaftToEvidence } from '../../mysqld/files/pre-recovery-disk.ts';

export class VolumeWentBackError extends Error {
  override readonly name = 'VolumeWentBackError';
  readonly code = 'VOLUME_WENT_BACK';

  constructor() {
    super(
      'the volume has gone back to an earlier state; the agent restarts and rejoins the cluster with an empty raft log',
    );
  }
}

/** The agent must exit afterwards, because its raft log is open. */
export async function recordWentBack(file: MemberFile): Promise<void> {
  const { promise, amnesiaSinceEpoch } = file.record;
  await file.update({
    wentBack: true,
    amnesiaSinceEpoch: Math.max(promise, amnesiaSinceEpoch ?? 0),
    // The cluster log raises that epoch to the last one that opened.
    rebooted: true,
    lastPrimaryEpoch: null,
    founds: null,
  });
}

/** Call it before raft is opened. */
export async function dropOutdatedRaftLog(file: MemberFile, directory: string): Promise<void> {
  if (file.record.wentBack !== true) return;
  await moveRaftToEvidence(directory);
  await file.update({ wentBack: false });
}

/** Whether raft stopped because its log lacks entries that it has acknowledged to the leader. */
export function hasForgottenEntries(failure: Error): boolean {
  return /commit index \d+ is past the log's end/.test(failure.message);
}
