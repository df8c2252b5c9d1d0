/** An application that verifies the server's CA and name, and remembers each acknowledged write. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import mysql from '../../../../support/mysql/mysql2.ts';
import type { Site } from '../../../../support/sites/site.ts';
import { SteadyWriter } from '../../../../support/workloads/steady-writer.ts';

export const DNS_NAME = 'shop.example.com';

export class Application {
  readonly #acknowledged: { id: number; site: string }[] = [];
  readonly #caFile: string;
  /** Like the password, these stay as they were at the first site. */
  #login;
  /** Where the DNS name leads. */
  #target;
  #writer: SteadyWriter | undefined;

  constructor(caFile: string) {
    this.#caFile = caFile;
  }

  /** Moves the DNS name, and resolves when that site has acknowledged more writes. */
  async writeTo({ name: site, runtime }: Site): Promise<void> {
    const { host, port, user, password, database } = await runtime.login('shop');
    this.#login ??= { user, password, database };
    this.#target = { site, host, port };
    this.#writer ??= this.#start();
    const count = () => this.#acknowledged.filter((it) => it.site === site).length;
    const [enough, explain] = [count() + 10, () => [...this.#writer.errors]];
    await runtime.eventually(`writes at ${site}`, () => count() >= enough, { explain });
  }

  async stop(): Promise<void> {
    await this.#writer?.close();
  }

  /**
   * Only the last writes of the lost site may be missing, and none may have been applied twice.
   * @returns a summary
   */
  async check(lostSite: string): Promise<string> {
    const acknowledged = [...this.#acknowledged];
    const session = await this.#connect(this.#target);
    const [rows] = await session.query('SELECT n FROM writes').finally(() => session.destroy());
    const present = new Set(rows.map(({ n }) => n));
    assert.equal(present.size, rows.length);
    const missing = acknowledged.filter(({ id }) => !present.has(id));
    const ofLostSite = acknowledged.filter(({ site }) => site === lostSite);
    assert.deepEqual(missing, ofLostSite.slice(ofLostSite.length - missing.length));
    assert.ok(missing.length < ofLostSite.length, `nothing has arrived from ${lostSite}`);
    return `${acknowledged.length} acknowledged writes, ${missing.length} lost with ${lostSite}`;
  }

  async #connect({ host, port }) {
    const ssl = {
      ca: await readFile(this.#caFile),
      rejectUnauthorized: true,
      verifyIdentity: true,
    };
    const stream = connect({ host, port });
    const session = await mysql.createConnection({ ...this.#login, stream, host: DNS_NAME, ssl });
    return session.on('error', () => {});
  }

  #start(): SteadyWriter {
    let target = this.#target;
    return new SteadyWriter({
      connect: async () => {
        target = this.#target;
        return await this.#connect(target);
      },
      write: async (session, id) => {
        if (this.#acknowledged.length === 0)
          await session.query('CREATE TABLE IF NOT EXISTS writes (id SERIAL PRIMARY KEY, n INT)');
        await session.query({ sql: `INSERT INTO writes (n) VALUES (${id})`, timeout: 20_000 });
        this.#acknowledged.push({ id, site: target.site });
      },
      reconnects: () => target !== this.#target,
      pauseMs: 100,
      retryMs: 500,
    });
  }
}
