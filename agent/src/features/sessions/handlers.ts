/** Lists and closes sessions over the admin interface, which also works at `max_connections`. */
import { endSessions, isKillableSql, readPolicies } from '@radondb/mysql/accounts';
import { ACCOUNT_LIMITS, INNODB_TRANSACTIONS, readActivity } from '@radondb/mysql/activity';
import { MysqlStatementError } from '@radondb/mysql/client';
import { Turn } from '@radondb/runtime';
import type { Needs } from '../../ha/member/context.ts';
import { ownUsersOf } from '../../ha/mysqld/accounts/internal-accounts.ts';
import { endSession } from '../../ha/mysqld/sql/disk-writers.ts';
import type { AgentHandlers } from '../../http/agent-api.ts';
import { ApiFailureError } from '../../http/api-failure.ts';

const QUERY_MS = 10_000;

const texts = (values: readonly unknown[]): string[] => values.map((it) => String(it ?? ''));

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
        const query = async (sql: string) =>
          (await rows(sql)).map((row) => texts(Object.values(row)));
        const activity = await readActivity(query);
        const people = policies.flatMap(({ user, person }) => (person ? [[user, person]] : []));
        const transactions = await query(INNODB_TRANSACTIONS);
        return { ...activity, people, transactions, limits: await query(ACCOUNT_LIMITS) };
      }),
    killSession: ({ id, by }, { signal }) =>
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
          log.warn({ session: ended, by }, 'closed a session on request');
          return { user: ended.user };
        },
      ),
    killSessions: ({ ids, isQueryOnly, by }, { signal }) =>
      running().write({ what: 'close sessions', deadlineMs: QUERY_MS, signal }, async (session) => {
        const found =
          await session.rows(`SELECT PROCESSLIST_ID AS id, PROCESSLIST_USER AS user FROM performance_schema.threads
          WHERE PROCESSLIST_ID + 0 IN (${[-1, ...ids].join()}) AND (${isKillableSql(ownUsers)})`);
        const ended = found.map((row) => ({ id: Number(row['id']) }));
        const users = [...new Set(found.map((row) => String(row['user'])))];
        const what = isQueryOnly ? 'canceling statements' : 'closing sessions';
        log.warn({ by, users, ids: ended.map(({ id }) => id) }, `${what} on request`);
        await endSessions(session, ended, isQueryOnly ? 'QUERY' : 'CONNECTION');
        return { rows: ended.map(({ id }) => [String(id)]) };
      }),
    explainSession: async ({ id }, { signal }) => {
      // The other formats and columns have the statement's conditions, with their values.
      const sql = `EXPLAIN FORMAT=TRADITIONAL FOR CONNECTION ${id}`;
      const plan = await running()
        .rows('read the plan', sql, { signal })
        .catch((error: unknown) => {
          throw error instanceof MysqlStatementError ? refusal(error.message) : error;
        });
      // The answer for an idle session is no result set.
      const steps = Array.isArray(plan) ? plan : [];
      return { rows: steps.map((it) => texts([it['table'], it['type'], it['key'], it['rows']])) };
    },
  };
}
