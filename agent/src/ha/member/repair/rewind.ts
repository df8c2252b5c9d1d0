/** A former primary removes its unacknowledged transactions before mysqld starts again. */

import { formatGtidSet } from '@radondb/api';
import type { PrimaryTerm } from '../../core/cluster-log.ts';
import { beyond } from '../../core/content.ts';
import type { Needs } from '../context.ts';

/** Clears the repair request on success. Otherwise, or if a rewind is unsafe, requests a clone. */
export async function rewind(
  context: Needs<'log' | 'repair' | 'server' | 'work'>,
  reason: { readonly primaryTerm: PrimaryTerm; readonly why: string },
  signal: AbortSignal,
): Promise<void> {
  const { server, log, repair } = context;
  const { primaryTerm, why } = reason;
  const { epoch } = primaryTerm;
  signal.throwIfAborted();
  repair.takeRewindAttempt();
  try {
    const outcome = await context.work.track(
      'saving and removing unacknowledged transactions',
      () =>
        server.rewind({
          beyond: (content) => beyond(content, primaryTerm),
          epoch,
          reason: why,
        }),
    );
    if (outcome.kind === 'cut') {
      log.warn(
        { epoch, void: formatGtidSet(outcome.void_), evidence: outcome.evidence },
        'saved unacknowledged transactions and removed them from the binlog; crash recovery will roll them back',
      );
      repair.reset();
      return;
    }
    const rule = outcome.kind === 'refuse' ? outcome.rule : 'nothing-to-cut';
    const because = outcome.kind === 'refuse' ? outcome.why : 'its binlog has no errant tail';
    log.warn({ epoch, rule, why: because }, 'cannot rewind; rebuilding this member');
    repair.request('RewindFailed', `${why}; it cannot be rewound (${rule}: ${because})`);
  } catch (error) {
    log.warn({ epoch, error: String(error) }, 'the rewind failed; rebuilding this member');
    repair.request('RewindFailed', `${why}; its rewind failed (${String(error)})`);
  }
}
