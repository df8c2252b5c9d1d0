import type { FailoverRecord } from '../agent-protocol.ts';
import type { FailoverStatus } from '../v1/mysql-cluster.ts';

/** An outage has ended when writes have been possible for this long. */
export const STABLE_MS = 1_000;
/** The members of a cluster that is stopped begin their shutdown within this time of each other. */
const STOPPING_MS = 10_000;
const THEN = '; then ';
/** The steps that belong to a whole outage rather than to one epoch. */
const SHARED_STEPS: readonly string[] = ['stopped', 'electionBegun', 'earlierEpochs'];

/** When the outage ended, or null if the epoch has not opened. */
export function outageEndMs({ openedAtMs, steps }: FailoverRecord): number | null {
  return openedAtMs === null
    ? null
    : (steps.find((it) => it.name === 'stable')?.atMs ?? openedAtMs);
}

/** The duration of the outage, or null if the epoch has not opened. */
export function unavailableMs(record: FailoverRecord): number | null {
  const endMs = outageEndMs(record);
  return endMs === null ? null : Math.max(0, Math.round(endMs - record.noticedAtMs));
}

/** A step marks a restart, because agents of 0.6.0 refuse a report that has another `kind`. */
export function kindOf({ kind, steps }: FailoverRecord): FailoverStatus['kind'] {
  return kind === 'failover' && steps.some((it) => it.name === 'stopped') ? 'restart' : kind;
}

/** Keeps the last epoch of each outage, which includes the others. Both lists are newest first. */
export function latestOfEachOutage(failovers: readonly FailoverStatus[]): FailoverStatus[] {
  return failovers.filter((it, index) => it.noticedAt !== failovers[index - 1]?.noticedAt);
}

/**
 * Makes each record count from the start of its outage. One outage spans several epochs when a
 * candidate is given up before writes are stable, and the cluster log has a record for each epoch.
 * Applying this to its own result changes nothing, so it suits the reports of every agent version.
 *
 * @param records oldest first
 */
export function withWholeOutages(records: readonly FailoverRecord[]): readonly FailoverRecord[] {
  let previous: FailoverRecord | undefined;
  return records.map((record) => {
    previous = previous && continues(previous, record) ? joined(previous, record) : record;
    return previous;
  });
}

function continues(previous: FailoverRecord, record: FailoverRecord): boolean {
  if (previous.epoch !== record.epoch - 1) return false;
  const endMs = outageEndMs(previous);
  if (endMs === null) return true;
  // A clock has been set back, so the distance is unknown.
  if (record.revokedAtMs <= previous.revokedAtMs) return false;
  const wasRunning = ['failover', 'switchover'].includes(kindOf(previous));
  return wasRunning && kindOf(record) === 'failover' && record.noticedAtMs - endMs < STABLE_MS;
}

function joined(previous: FailoverRecord, record: FailoverRecord): FailoverRecord {
  const [first = ''] = previous.cause.split(THEN);
  const cause = record.cause.split(THEN).at(-1) ?? '';
  const earlier = previous.steps.filter(({ name }) => SHARED_STEPS.includes(name));
  const has = (name: string): boolean => earlier.some((it) => it.name === name);
  const who = previous.to === null ? 'no member was elected' : `${previous.to} was given up`;
  const detail = `epoch ${previous.epoch}: ${who}, because ${cause}`;
  return {
    ...record,
    cause: first === cause ? cause : `${first}${THEN}${cause}`,
    noticedAtMs: Math.min(previous.noticedAtMs, record.noticedAtMs),
    steps: [
      ...earlier,
      ...(has('electionBegun') ? [] : [{ name: 'electionBegun', atMs: previous.revokedAtMs }]),
      { name: 'earlierEpochs', atMs: record.revokedAtMs, detail },
      // A stop during a long outage does not turn that outage into a restart.
      ...record.steps.filter(({ name, atMs }) =>
        name === 'stopped'
          ? !has(name) && atMs - previous.noticedAtMs < STOPPING_MS
          : !SHARED_STEPS.includes(name),
      ),
    ],
  };
}
