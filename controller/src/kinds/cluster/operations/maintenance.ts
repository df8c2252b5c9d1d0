/** Overrides the maintenance window until nothing is pending. The plan does the work. Pure. */

import { describeStep } from '../rollout/next-step.ts';
import { commonRefusal, suspended } from './checks.ts';
import type { Operation, RequestOf } from './operation.ts';
import { ended, withMessage } from './record.ts';
import { isBack } from './restart.ts';

/** Work that is stuck must not keep the window open for changes that are made days later. */
const LIMIT_HOURS = 12;

export const maintenance: Operation<RequestOf<'maintenance'>> = {
  action: 'Operate',
  conflictsWith: () => false,
  validate: (_request, input) => commonRefusal(null, input),
  start: (_request, { pending = [], now }) =>
    pending.length === 0
      ? { state: 'Done', message: 'No maintenance is pending.', finishedAt: now }
      : { message: `In progress: ${pending.join('; ')}.` },
  poll(record, request, input) {
    if (request === null)
      return ended(record, 'Failed', 'The request was replaced or withdrawn.', input);
    if (input.nowMs - Date.parse(record.startedAt) > LIMIT_HOURS * 3_600_000) {
      const message = `Not finished within ${LIMIT_HOURS} hours. The rest waits for the next window.`;
      return ended(record, 'Failed', message, input);
    }
    const { pending, members } = input;
    if (pending === undefined) return suspended(record, input) ?? record;
    if (pending.length > 0)
      return withMessage(
        record,
        `In progress: ${pending.join('; ')}. ${describeStep(input.rollout)}`.trim(),
      );
    const away = members.filter((member) => !isBack(member, input));
    return away.length === 0
      ? ended(record, 'Done', 'The pending maintenance has finished.', input)
      : withMessage(record, `Waiting for ${away.join(', ')} to become ready.`);
  },
};
