/** Turns the sessions that members report as closed into events, each of them once. */
import {
  type Disconnection,
  describeDisconnection,
  isPlannedDisconnection,
} from '@radondb/api/agent-protocol';
import { EVENT_REASONS, type PlannedEvent } from '../actions.ts';
import type { Observation } from '../observation.ts';

/** Older entries are left out, so that a controller that has restarted repeats few of them. */
const MAX_AGE_MS = 300_000;
/** A note may have 1,024 bytes. */
const MAX_DETAILS = 3;

export class DisconnectionEvents {
  /** By cluster and member: the newest entry that has its event. */
  readonly #recorded = new Map<string, Map<string, number>>();

  take(key: string, { reports, nowMs }: Pick<Observation, 'reports' | 'nowMs'>): PlannedEvent[] {
    const events: PlannedEvent[] = [];
    for (const [member, report] of reports) {
      const afterMs = this.#recorded.get(key)?.get(member) ?? nowMs - MAX_AGE_MS;
      const fresh = (report?.disconnections ?? []).filter(({ atMs }) => atMs > afterMs);
      const newest = fresh.at(-1);
      if (newest === undefined) continue;
      this.#recorded.set(key, new Map(this.#recorded.get(key)).set(member, newest.atMs));
      // One event for each reason: a cluster may record only a few events a minute.
      const groups = new Map(fresh.map((it) => [`${it.by} ${it.reason}`, it]));
      for (const { by, reason } of groups.values()) {
        const same = fresh.filter((it) => it.by === by && it.reason === reason);
        const sessions = same.reduce((sum, it) => sum + it.sessions, 0);
        events.push({
          type: isPlannedDisconnection(reason) ? 'Normal' : 'Warning',
          reason: EVENT_REASONS.sessionsClosed,
          action: 'CloseSessions',
          note: `The ${by} of ${member} ${describeDisconnection({ reason, sessions })}${detailsOf(same)} (${reason})`,
        });
      }
    }
    return events;
  }

  forget(key: string): void {
    this.#recorded.delete(key);
  }
}

function detailsOf(entries: readonly Disconnection[]): string {
  const details = entries.flatMap(({ detail }) => detail ?? []).slice(0, MAX_DETAILS);
  return details.map((detail) => `; ${detail}`).join('');
}
