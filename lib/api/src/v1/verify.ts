import { type Static, Type } from 'typebox';
import { scheduleSchema, timeZoneSchema } from './schedule.ts';
import { closed, listAtomic } from './structural.ts';

export const DEFAULT_VERIFY_LOAD_PERCENT = 5;

/** `spec.verify`. */
export const verifySchema = Type.Object(
  {
    schedule: scheduleSchema,
    timeZone: Type.Optional(timeZoneSchema),
    loadPercent: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 100,
        default: DEFAULT_VERIFY_LOAD_PERCENT,
        description: 'The share of time in which the comparison runs a query.',
        'x-radondb-message': 'must be between 1 and 100',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Compares the rows of the replicas with those of the primary on a schedule. Differences are reported and never repaired automatically.',
  },
);

const text = (description: string) => Type.String({ description });

const differenceSchema = Type.Object(
  {
    member: text('The member that differs, or "site NAME" for a standby as a whole.'),
    source: text('The primary or the active site that it was compared with.'),
    object: text('The table or other object, as schema.name.'),
    detail: text('What differs.'),
    foundAt: text('When the comparison finished (RFC 3339).'),
  },
  { description: 'One object that differs on one member.' },
);

/** `status.verify`. */
export const verifyStatusSchema = Type.Object(
  {
    updatedAt: text('When the last comparison of any tables finished (RFC 3339).'),
    comparedAt: Type.Optional(text('When the last comparison of all tables finished (RFC 3339).')),
    clearedAt: Type.Optional(
      text(
        'When a member last stopped differing (RFC 3339). New members do not start from an earlier volume snapshot.',
      ),
    ),
    differences: Type.Array(differenceSchema, {
      ...listAtomic,
      description:
        'At most 20 for each member. They stay until a comparison or a rebuild clears them.',
    }),
    notCompared: Type.Array(text('A member or table, and the cause.'), {
      ...listAtomic,
      description: 'What could not be compared since the last comparison of all tables began.',
    }),
  },
  { description: 'The results of row comparisons between the members.' },
);

export type Verify = Static<typeof verifySchema>;
export type VerifyStatus = Static<typeof verifyStatusSchema>;
export type VerifyDifference = Static<typeof differenceSchema>;
