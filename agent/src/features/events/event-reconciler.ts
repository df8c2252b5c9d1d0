/**
 * A replica stores every replicated event as REPLICA_SIDE_DISABLED, whether its owner enabled or
 * disabled it, and leaves it so when it is promoted. The primary therefore records each status in a
 * replicated table, and restores the status of such an event from the first source that knows it:
 * the record, the binary log (for a change too recent to be recorded), or a former primary (for
 * events that predate the table).
 */
import type { EventState, EventStatus } from '@radondb/api/agent-protocol';
import { isTransient, type WriteSession } from '@radondb/mysql/accounts';
import { MysqlStatementError } from '@radondb/mysql/client';
import {
  createRecordTable,
  deleteRecords,
  readRecords,
  readServerEvents,
  setStatus,
  writeRecords,
} from './event-store.ts';
import type { LoggedStatement } from './logged-statements.ts';
import {
  byKey,
  canTrustLog,
  type EventStates,
  keyOf,
  type ServerEvent,
  statusIn,
  statusInLog,
} from './owner-status.ts';

/** LAST_ALTERED has whole seconds, so it identifies a version only after its second has passed. */
const SETTLED_SECONDS = 2;

export interface EventSources {
  read<T>(work: (session: WriteSession) => Promise<T>): Promise<T>;
  /** The session writes to the binary log. */
  write(work: (session: WriteSession) => Promise<void>): Promise<void>;
  loggedStatements(): AsyncIterable<readonly LoggedStatement[]>;
  /** The answer of each other member that can be reached. */
  askMembers(): Promise<readonly (readonly EventState[])[]>;
}

export interface UnrestoredEvent extends EventState {
  /** MySQL's error message; null if the status is unknown. */
  readonly error: string | null;
}

export class EventReconciler {
  readonly #sources: EventSources;
  /** The result of a search of the binary log, for each version of an event. */
  readonly #searched = new Map<string, EventStatus | null>();

  constructor(sources: EventSources) {
    this.#sources = sources;
  }

  /** Restores and records once. @returns the events that remain without their status */
  async reconcile(): Promise<readonly UnrestoredEvent[]> {
    const { events, stored } = await this.#sources.read(async (session) => ({
      events: await readServerEvents(session),
      stored: await readRecords(session),
    }));
    const records = byKey(stored ?? []);
    const { settled, unrestored } = await this.#restore(events, records);
    const changed = settled.filter(
      (event) =>
        event.secondsSinceAltered >= SETTLED_SECONDS && statusIn(records, event) !== event.status,
    );
    // The record of a renamed event is needed until the new name has one.
    const isRecorded = events.every((event) => statusIn(records, event) === event.status);
    const existing = byKey(events);
    const gone = isRecorded ? (stored ?? []).filter((it) => !existing.has(keyOf(it))) : [];
    if (changed.length + gone.length > 0) {
      await this.#sources.write(async (session) => {
        if (stored === null) await createRecordTable(session);
        if (changed.length > 0) await writeRecords(session, changed);
        if (gone.length > 0) await deleteRecords(session, gone);
      });
    }
    return unrestored;
  }

  async #restore(
    events: readonly ServerEvent[],
    records: EventStates,
  ): Promise<{ settled: readonly ServerEvent[]; unrestored: readonly UnrestoredEvent[] }> {
    const settled: ServerEvent[] = [];
    const unrestored: UnrestoredEvent[] = [];
    const restore = async (event: ServerEvent, status: EventStatus | null): Promise<void> => {
      if (status === null) unrestored.push({ ...event, error: null });
      else if (status === 'REPLICA_SIDE_DISABLED') settled.push(event);
      else {
        const error = await this.#setStatus(event, status);
        if (error !== null) unrestored.push({ ...event, error });
      }
    };
    const unknown: ServerEvent[] = [];
    for (const event of events) {
      const recorded = statusIn(records, event);
      if (event.status === 'REPLICA_SIDE_DISABLED') {
        if (recorded === null) unknown.push(event);
        else await restore(event, recorded);
      } else if (event.status === 'DISABLED' && recorded === 'ENABLED') {
        // It has completed, which is not replicated: a clone would still have it enabled.
        await restore(event, 'DISABLED');
      } else settled.push(event);
    }
    const inLog = await this.#searchLog(unknown, records);
    const isMissing = unknown.some((event) => inLog(event) === null);
    const answers = isMissing ? (await this.#sources.askMembers()).map(byKey) : [];
    for (const event of unknown) {
      const told = answers.map((answer) => statusIn(answer, event));
      // Members disagree only if the event has completed on one of them.
      const agreed = (['DISABLED', 'ENABLED'] as const).find((status) => told.includes(status));
      await restore(event, inLog(event) ?? agreed ?? null);
    }
    return { settled, unrestored };
  }

  async #searchLog(
    events: readonly ServerEvent[],
    records: EventStates,
  ): Promise<(event: ServerEvent) => EventStatus | null> {
    const versionOf = (event: ServerEvent): string => `${event.alteredAt} ${keyOf(event)}`;
    const wanted = events.filter(
      (event) => canTrustLog(event, records) && !this.#searched.has(versionOf(event)),
    );
    if (wanted.length > 0) {
      let statements: readonly LoggedStatement[] = [];
      const statusOf = (event: ServerEvent, isComplete: boolean): EventStatus | null =>
        statusInLog(event, statements, { records, isComplete });
      for await (const older of this.#sources.loggedStatements()) {
        statements = statements.concat(older);
        if (wanted.every((event) => statusOf(event, false) !== null)) break;
      }
      for (const event of wanted) this.#searched.set(versionOf(event), statusOf(event, true));
    }
    return (event) => this.#searched.get(versionOf(event)) ?? null;
  }

  /** An event that MySQL refuses to alter must not hold up the others. @returns the error */
  async #setStatus(event: ServerEvent, status: 'ENABLED' | 'DISABLED'): Promise<string | null> {
    try {
      await this.#sources.write(async (session) => await setStatus(session, event, status));
      return null;
    } catch (error) {
      if (!(error instanceof MysqlStatementError) || isTransient(error.errno)) throw error;
      return error.message;
    }
  }
}
