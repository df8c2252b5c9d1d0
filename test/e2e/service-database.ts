/** What the chaos workload needs of a database, through a Service; at the end each pod is read itself. */

import { MysqlConnection } from '@radondb/mysql/checker';
import { readFinalState } from '../chaos/final-state.ts';
import { type Credentials, DATABASE, MysqlDatabase } from '../chaos/mysql-database.ts';
import type { ClusterView, WorkloadShape } from '../chaos/ports.ts';
import type { FinalState } from '../checker/verdict.ts';
import { eventually } from '../support/wait.ts';

const DEADLINES = { connectMs: 5_000, statementMs: 60_000 };
const MYSQL_PORT = 3306;

export class ServiceDatabase extends MysqlDatabase {
  readonly #credentials: Credentials;
  readonly #addressOf: (member: string) => Promise<string>;

  /** @param addressOf the address of a member's pod */
  constructor(credentials: Credentials, addressOf: (member: string) => Promise<string>) {
    super(credentials);
    this.#credentials = credentials;
    this.#addressOf = addressOf;
  }

  /** A history begins with empty tables. */
  override async prepare(shape: WorkloadShape): Promise<string> {
    const connection = await MysqlConnection.open({ ...this.#credentials }, DEADLINES);
    try {
      await connection.rows(`DROP DATABASE IF EXISTS ${DATABASE}`);
    } finally {
      connection.close();
    }
    return await super.prepare(shape);
  }

  /** A former primary's pod is Ready while mysqld waits for it to leave the write Service. */
  async untilOnline(members: readonly { readonly name: string }[]): Promise<void> {
    for (const { name } of members) {
      const isOnline = async (): Promise<boolean> => {
        try {
          (await this.#open(name)).close();
          return true;
        } catch (error) {
          // The final comparison reports any other error.
          return !/offline mode/.test(String(error));
        }
      };
      await eventually(`${name} leaves offline mode`, isOnline, { withinMs: 30_000, everyMs: 200 });
    }
  }

  override async finalState(view: ClusterView): Promise<FinalState> {
    return await readFinalState(view, async ({ name }) => await this.#open(name));
  }

  async #open(member: string): Promise<MysqlConnection> {
    const host = await this.#addressOf(member);
    return await MysqlConnection.open({ ...this.#credentials, host, port: MYSQL_PORT }, DEADLINES);
  }
}
