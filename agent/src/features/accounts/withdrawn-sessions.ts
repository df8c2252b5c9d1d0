/** Ends the sessions of MysqlUsers that were locked or dropped, or have lost a privilege, on this member. */
import {
  type Access,
  endSessions,
  isWithdrawn,
  listSessions,
  readAccess,
} from '@radondb/mysql/accounts';
import { tickOrThrow } from '@radondb/runtime';
import type { BackgroundTask } from '../../tasks/task.ts';

const INTERVAL_MS = 2_000;
const QUERY_MS = 30_000;

/** What it has seen outlives a run, because a replica's sessions outlive a failover. */
export function withdrawnSessions(): BackgroundTask {
  let before: Access = new Map();
  return {
    name: 'withdrawn-sessions',
    runsOn: 'any-role',
    async run(signal, { sql, log, disconnections }) {
      const use = { what: 'end the sessions of withdrawn accounts', deadlineMs: QUERY_MS, signal };
      for (; ; await tickOrThrow(INTERVAL_MS, signal)) {
        await sql.use(use, async (session) => {
          const now = await readAccess(session, before.keys());
          const sessions = now.size === 0 ? [] : await listSessions(session);
          const ended = sessions.filter((it) => isWithdrawn(it, before, now));
          await endSessions(session, ended);
          disconnections.record('agent', 'AccessWithdrawn', ended.length);
          for (const user of new Set(ended.map((it) => it.user)))
            log.info({ user }, 'ended the sessions of a withdrawn account');
          const connected = new Set(sessions.map(({ user }) => user));
          before = new Map([...now].filter(([user, has]) => has.length > 0 || connected.has(user)));
        });
      }
    },
  };
}
