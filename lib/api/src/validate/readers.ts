import { parseDurationMs } from '../duration.ts';
import { READERS_SUFFIX } from '../names.ts';
import type { ProblemRule } from './rule.ts';

const LONGEST_MS = 720 * 3_600_000;

export const checkReadersDelay: ProblemRule = ({ spec }) =>
  parseDurationMs(spec.readers.delay) <= LONGEST_MS
    ? []
    : [
        {
          field: 'spec.readers.delay',
          reason: 'FieldValueInvalid',
          message: 'must be at most 720h: unapplied relay logs are kept on the volume',
        },
      ];

/** With this suffix, the StatefulSet and pods could collide with another cluster's readers. */
export const checkName: ProblemRule = ({ metadata }) =>
  metadata.name.endsWith(READERS_SUFFIX)
    ? [
        {
          field: 'metadata.name',
          reason: 'FieldValueForbidden',
          message: `must not end with ${READERS_SUFFIX}: that suffix is reserved for the readers of a cluster`,
        },
      ]
    : [];
