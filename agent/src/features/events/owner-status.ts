/** Determines the status that an event had on the previous primary. Pure. */
import type { EventName, EventState, EventStatus } from '@radondb/api/agent-protocol';
import type { LoggedStatement } from './logged-statements.ts';

export interface ServerEvent extends EventState {
  readonly definer: string;
  /** Unix seconds. */
  readonly createdAt: number;
  readonly secondsSinceAltered: number;
  /** A one-time event that MySQL disables after its run, without logging that. */
  readonly disablesItself: boolean;
  /** The server runs with lower_case_table_names. */
  readonly foldsSchemaCase: boolean;
}

/** By `keyOf`. */
export type EventStates = ReadonlyMap<string, EventState>;

/** A primary that records statuses has recorded every event that is older than this. */
const RECORDED_WITHIN_SECONDS = 60;

export function keyOf({ schema, name }: EventName): string {
  return JSON.stringify([schema, name]);
}

export function byKey(states: readonly EventState[]): EventStates {
  return new Map(states.map((state) => [keyOf(state), state]));
}

/** The status in `states`, unless the event has been altered since. */
export function statusIn(states: EventStates, event: EventState): EventStatus | null {
  const state = states.get(keyOf(event));
  return state?.alteredAt === event.alteredAt ? state.status : null;
}

/** An old one-time event without a record may have run already, which the log does not show. */
export function canTrustLog(event: ServerEvent, records: EventStates): boolean {
  const isOld = event.secondsSinceAltered > RECORDED_WITHIN_SECONDS;
  return !(event.disablesItself && isOld && !records.has(keyOf(event)));
}

/**
 * Follows an event back through renames to the last statement that set its status, or to its record.
 * @param statements newest first
 * @param isComplete there are no older statements to read
 * @returns null if the statements do not determine the status
 */
export function statusInLog(
  event: ServerEvent,
  statements: readonly LoggedStatement[],
  { records, isComplete }: { readonly records: EventStates; readonly isComplete: boolean },
): EventStatus | null {
  const matches = (a: EventName, b: EventName): boolean => isSame(a, b, event.foldsSchemaCase);
  let name: EventName = event;
  let record = records.get(keyOf(event));
  let wasAltered = false;
  for (const statement of statements) {
    if (!matches(statement.renamedTo ?? statement.event, name)) continue;
    if (statement.ifNotExists && statement.at !== event.createdAt) continue;
    if (wasAltered && record !== undefined && statement.at <= record.alteredAt)
      return record.status;
    if (statement.status !== null) return statement.status;
    wasAltered = true;
    name = statement.event;
    record = [...records.values()].find((it) => matches(it, statement.event));
  }
  return isComplete && wasAltered ? (record?.status ?? null) : null;
}

/** MySQL ignores case and accents in the name of an event. */
const NAMES = new Intl.Collator('en', { sensitivity: 'base' });

function isSame(a: EventName, b: EventName, foldsSchemaCase: boolean): boolean {
  const isSameSchema = foldsSchemaCase
    ? a.schema.toLowerCase() === b.schema.toLowerCase()
    : a.schema === b.schema;
  return isSameSchema && NAMES.compare(a.name, b.name) === 0;
}
