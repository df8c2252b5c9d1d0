/** Asks each member about many sessions at once, because a switchover moves them all together. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { InspectSessionsAnswer } from '@radondb/api/agent-protocol';
import { MAX_INSPECTED_SESSIONS } from '@radondb/api/proxy';
import type { Termination } from './termination.ts';

interface Batch {
  readonly ids: number[];
  readonly answer: Promise<InspectSessionsAnswer>;
  isSent: boolean;
}

export class Inspections {
  /** The newest batch of each member. It is sent when the one before it has been answered. */
  readonly #newest = new Map<string, Batch>();

  ask(termination: Termination, member: string, id: number): Promise<InspectSessionsAnswer> {
    const last = this.#newest.get(member);
    if (last?.isSent === false && last.ids.length < MAX_INSPECTED_SESSIONS) {
      last.ids.push(id);
      return last.answer;
    }
    const answer = Promise.allSettled([last?.answer, nextTurn()]).then(() => {
      batch.isSent = true;
      return termination.inspect(member, batch.ids);
    });
    const batch: Batch = { ids: [id], answer, isSent: false };
    this.#newest.set(member, batch);
    return answer;
  }
}
