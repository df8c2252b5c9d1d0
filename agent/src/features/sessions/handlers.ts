/** Lists and closes sessions over the admin interface, which also works at `max_connections`. */
import { isKillableSql, readPolicies } from '@radondb/mysql/accounts';
import { readActivity } from '@radondb/mysql/activity';
import { Turn } from '@radondb/runtime';
import type { Needs } from '../../ha/member/context.ts';
import { ownUsersOf } from '../../ha/mysqld/accounts/internal-accounts.ts';
import { endSession } from '../../ha/mysqld/sql/disk-writers.ts';
import type { AgentHandlers } from '../../http/agent-api.ts';
import { ApiFailureError } from '../../http/api-failure.ts';

const QUERY_MS = 10_000;

export function sessionHandlers({
  server,
  config,
  credentials,
  log,
}: Needs<'server' | 'config' | 'credentials' | 'log'>): AgentHandlers {
  const ownUsers = ownUsersOf(credentials);
  // Several viewers share one of the agent's connections.
  const sampling = new Turn();
  const refusal = (message: string) => new ApiFailureError(409, 'REFUSED', message);
  const running = () => {
    if (server.state !== 'up') throw refusal(`mysqld is not running on ${config.member}`);
    return server.sql;
  };
  return {
    activity: (_request, { signal }) =>
      sampling.take(async () => {
        const rows = (sql: string) => running().rows('read the activity', sql, { signal });
        const policies = await readPolicies({ rows });
        const activity = await readActivity(async (sql) =>
          (await rows(sql)).map((row) => Object.values(row).map((it) => String(it ?? ''))),
        );
        const people = policies.flatMap(({ user, person }) => (person ? [[user, person]] : []));
        return { ...activity, people };
      }),
    killSession: ({ id }, { signal }) =>
      running().write(
        { what: 'close a session', deadlineMs: QUERY_MS, signal },
        async (session) => {
          const [found] = await session.rows(
            `SELECT ${isKillableSql(ownUsers)} AS killable FROM performance_schema.threads WHERE PROCESSLIST_ID = ${id}`,
          );
          if (found !== undefined && Number(found['killable']) !== 1)
            throw refusal('Cannot kill a session of the operator, of replication or of the server');
          const ended = found === undefined ? null : await endSession(session, id);
          if (ended === null) throw refusal(`${config.member} has no session with the ID ${id}`);
          log.warn({ session: ended }, 'closed a session on request');
          return { user: ended.user };
        },
      ),
  };
}
