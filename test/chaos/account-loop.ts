/** An administrator that creates and drops accounts. Each of its commits blocks all logins. */
import { setTimeout as delay } from 'node:timers/promises';
import { MysqlConnection, type Row } from '@radondb/mysql/checker';
import { declaredObjects } from '../support/cluster/declared-objects.ts';
import type { DemoCluster } from '../support/cluster/radondb-command.ts';
import { waiting } from '../support/wait.ts';
import type { Credentials } from './mysql-database.ts';
import { nowMs } from './wait.ts';

const LOGIN = { user: 'dba', password: crypto.randomUUID() };
const DEADLINES = { connectMs: 5_000, statementMs: 10_000 };
const PAUSE_MS = 50;

export class AccountLoop {
  readonly #credentials: Credentials;
  readonly #stallMs: number;
  /** Whether each account must exist. One whose last statement was not acknowledged is absent. */
  readonly #expected = new Map<string, boolean>();
  #connection: MysqlConnection | null = null;
  #running: Promise<void> = Promise.resolve();
  #isStopped = false;
  #acknowledged = 0;
  #lastAtMs = 0;
  #longestMs = 0;

  constructor(endpoint: Credentials, stallMs: number) {
    this.#credentials = { ...endpoint, ...LOGIN };
    this.#stallMs = stallMs;
  }

  async start(dataFolder: string): Promise<void> {
    const demo = { data: dataFolder, eventually: waiting({ everyMs: 200 }) } as DemoCluster;
    await declaredObjects(demo).user(LOGIN.user, LOGIN.password, { administrator: true });
    await this.#until('DO 1');
    this.#lastAtMs = nowMs();
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    if (this.#isStopped) return;
    this.#isStopped = true;
    await this.#running;
    this.#longestMs = Math.max(this.#longestMs, nowMs() - this.#lastAtMs);
    this.#connection?.close();
  }

  /** @returns a summary. @throws after a stall, or if an acknowledged statement was lost */
  async check(): Promise<string> {
    await this.#until('DROP USER IF EXISTS chaos_end');
    const rows = await this.#until('SELECT User FROM mysql.user');
    this.#connection?.close();
    const found = new Set(rows.map((row) => String(row['User'])));
    const lost = [...this.#expected].filter(([user, exists]) => found.has(user) !== exists);
    const summary = `accounts: ${this.#acknowledged} statements acknowledged, ${lost.length} lost, longest pause ${Math.round(this.#longestMs)} ms`;
    if (lost.length > 0 || this.#acknowledged === 0 || this.#longestMs > this.#stallMs)
      throw new Error(summary);
    return summary;
  }

  async #run(): Promise<void> {
    for (let n = 0; !this.#isStopped; n += 1) {
      // Every second account stays, so that a lost CREATE shows as well as a lost DROP.
      const [kept, dropped] = [`chaos_kept_${n}`, `chaos_dropped_${n}`];
      if (!(await this.#commit(`CREATE USER ${kept}, ${dropped} ACCOUNT LOCK`))) continue;
      this.#expected.set(kept, true);
      await this.#commit(`GRANT SELECT, INSERT ON *.* TO ${dropped}`);
      if (await this.#commit(`DROP USER ${dropped}`)) this.#expected.set(dropped, false);
    }
  }

  async #commit(sql: string): Promise<boolean> {
    await delay(PAUSE_MS);
    if ((await this.#query(sql)) === null) return false;
    this.#acknowledged += 1;
    this.#longestMs = Math.max(this.#longestMs, nowMs() - this.#lastAtMs);
    this.#lastAtMs = nowMs();
    return true;
  }

  async #until(sql: string): Promise<readonly Row[]> {
    let rows: readonly Row[] | null = null;
    await waiting({ withinMs: this.#stallMs, everyMs: 200 })(
      `the administrator's ${sql}`,
      async () => {
        rows = await this.#query(sql);
        return rows !== null;
      },
    );
    return rows ?? [];
  }

  async #query(sql: string): Promise<readonly Row[] | null> {
    if (this.#connection?.isClosed !== false)
      this.#connection = await MysqlConnection.open(this.#credentials, DEADLINES).catch(() => null);
    const result = await this.#connection?.query(sql);
    if (result?.ok) return result.rows;
    this.#connection?.close();
    return null;
  }
}
