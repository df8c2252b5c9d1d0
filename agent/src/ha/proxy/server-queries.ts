/** What proxies need to know of this member's mysqld. */
import type { InspectSessionsAnswer, LocateSessionAnswer } from '@radondb/api/agent-protocol';
import { inspectSessionsSql, locateSessionSql } from '@radondb/proxy';
import { Turn } from '@radondb/runtime';
import type { MysqldServer } from '../ports.ts';

export async function readAccountHosts(server: MysqldServer): Promise<readonly string[] | null> {
  if (server.state !== 'up') return null;
  const sql = 'SELECT DISTINCT host AS host FROM mysql.user ORDER BY 1';
  const rows = await server.sql.rows('read the hosts of accounts', sql);
  return rows.map((row) => String(row['host']));
}

/** The queries run one at a time, so that clients who send KILL cannot use up the agent's connections. */
export class SessionQueries {
  readonly #server: MysqldServer;
  readonly #inspecting = new Turn();
  readonly #locating = new Turn();

  constructor(server: MysqldServer) {
    this.#server = server;
  }

  inspect(ids: readonly number[], signal: AbortSignal): Promise<InspectSessionsAnswer> {
    return this.#inspecting.take(() => this.#read(inspectSessionsSql(ids), signal));
  }

  locate(id: number, signal: AbortSignal): Promise<LocateSessionAnswer> {
    return this.#locating.take(() => this.#read(locateSessionSql(id), signal));
  }

  async #read<Answer>(sql: string, signal: AbortSignal): Promise<Answer> {
    signal.throwIfAborted();
    const [row] = await this.#server.sql.rows('inspect proxied sessions', sql, { signal });
    return JSON.parse(String(row?.['answer'])) as Answer;
  }
}
