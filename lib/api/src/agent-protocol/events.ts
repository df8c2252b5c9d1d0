import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { count, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** As in `information_schema.EVENTS`. */
export type EventStatus = 'ENABLED' | 'DISABLED' | 'REPLICA_SIDE_DISABLED';

/** The name of a scheduled event of MySQL. */
export interface EventName {
  readonly schema: string;
  readonly name: string;
}

export interface EventState extends EventName {
  readonly status: EventStatus;
  /** LAST_ALTERED in Unix seconds, which is the same on every member. */
  readonly alteredAt: number;
}

export interface EventsAnswer {
  readonly events: readonly EventState[];
}

/** @throws ProtocolError listing everything that is wrong. */
export const parseEventsAnswer: (value: unknown) => EventsAnswer = makeParser(
  Type.Object({
    events: Type.Array(
      Type.Object({
        schema: text,
        name: text,
        status: Type.Enum(['ENABLED', 'DISABLED']),
        alteredAt: count,
      }),
    ),
  }),
  refusing('EventsAnswer'),
);
