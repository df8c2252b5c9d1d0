/** An application that verifies the server's CA and name, and remembers each acknowledged write. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import mysql from 'mysql2/promise';
import type { Region } from './regions.ts';

export const DNS_NAME = 'shop.example.com';

export class Writer {
  readonly #acknowledged: { id: number; site: string }[] = [];
  readonly #caFile: string;
  /** Like the password, these stay as they were at the first site. */
  #login;
  /** Where the DNS name leads. */
  #target;
  #failure: Error | undefined;
  #isStopped = false;
  #running: Promise<void> | undefined;

  constructor(caFile: string) {
    this.#caFile = caFile;
  }

  /** Moves the DNS name, and resolves when that site has acknowledged more writes. */
  async writeTo({ name: site, box }: Region): Promise<void> {
    const { host, port, user, password, database } = JSON.parse(
      await box.ok('credentials', 'shop', '--format', 'json'),
    );
    this.#login ??= { user, password, database };
    this.#target = { site, host, port };
    this.#running ??= this.#run();
    const count = () => this.#acknowledged.filter((it) => it.site === site).length;
    const [enough, endMs] = [count() + 10, performance.now() + 60_000];
    for (; count() < enough; await sleep(100))
      assert.ok(performance.now() < endMs, `no writes at ${site}: ${this.#failure?.message}`);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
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

  async #run(): Promise<void> {
    for (let id = 1; !this.#isStopped; await sleep(500)) {
      const target = this.#target;
      let session: mysql.Connection | undefined;
      try {
        session = await this.#connect(target);
        await session.query('CREATE TABLE IF NOT EXISTS writes (id SERIAL PRIMARY KEY, n INT)');
        for (; !this.#isStopped && target === this.#target; await sleep(100)) {
          id += 1;
          await session.query({ sql: `INSERT INTO writes (n) VALUES (${id})`, timeout: 20_000 });
          this.#acknowledged.push({ id, site: target.site });
        }
      } catch (error) {
        this.#failure = error;
      } finally {
        session?.destroy();
      }
    }
  }
}
