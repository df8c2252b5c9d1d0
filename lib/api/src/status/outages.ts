import type { FailoverRecord } from '../agent-protocol.ts';

/**
 * Makes each record count from the start of its outage. One outage spans several epochs when a
 * candidate is given up before it accepts writes, and the cluster log has a record for each epoch.
 * Applying this to its own result changes nothing, so it suits the reports of every agent version.
 *
 * @param records oldest first
 */
export function withWholeOutages(records: readonly FailoverRecord[]): readonly FailoverRecord[] {
  let first: FailoverRecord | undefined;
  return records.map((record, index) => {
    const previous = records[index - 1];
    const continues = previous?.openedAtMs === null && previous.epoch === record.epoch - 1;
    if (first === undefined || !continues) first = record;
    if (record.noticedAtMs <= first.noticedAtMs) return record;
    return {
      ...record,
      cause: `${first.cause}; then ${record.cause}`,
      noticedAtMs: first.noticedAtMs,
      steps: [{ name: 'earlierEpochs', atMs: record.noticedAtMs }, ...record.steps],
    };
  });
}
