/**
 * Keeps a primary's last warning about the archive, which would be lost with its pod and its
 * cluster.
 */
import { recordOf, recordsIn } from '@radondb/api';
import { ARCHIVE_INCOMPLETE } from '@radondb/api/agent-protocol';
import type { KubeObject, Source } from '@radondb/kube';
import type { KindContext } from '../../kind.ts';
import { EVENT_REASONS } from '../actions.ts';

const PREFIX = `${ARCHIVE_INCOMPLETE}: `;

export function reportIncompleteArchives(
  pods: Source<KubeObject>,
  { events, logger }: Pick<KindContext, 'events' | 'logger'>,
): void {
  pods.onEvent(({ type, key, object: pod }) => {
    if (type !== 'deleted') return;
    const { containerStatuses } = recordOf(pod['status']);
    for (const { state } of recordsIn(containerStatuses)) {
      const { message } = recordOf(recordOf(state)['terminated']);
      if (typeof message !== 'string' || !message.startsWith(PREFIX)) continue;
      const [reason, note] = [EVENT_REASONS.archiveIncomplete, message.slice(PREFIX.length)];
      events.record({ regarding: pod, type: 'Warning', reason, action: 'Backup', note });
      // Events expire, and a namespace that is being deleted accepts none.
      logger.error({ pod: key, reason, note }, 'the binlog archive is incomplete');
    }
  });
}
