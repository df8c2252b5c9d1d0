/** What applications and their administrators do and expect. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { addressOf, until } from '../../support/sites/site.ts';
import type { Action } from '../plan.ts';
import { WAIT } from './operations.ts';

const PRICES = [
  'DROP TABLE IF EXISTS app.prices',
  'CREATE TABLE app.prices (id INT PRIMARY KEY, cents INT)',
  'INSERT INTO app.prices VALUES (1, 100), (2, 200)',
  'SET session_track_gtids = OWN_GTID',
];

export const APPLICATIONS: readonly Action[] = [
  {
    name: 'undo-transaction',
    claims: ['timeline'],
    async run({ site }) {
      const gtid = await until('the accident has happened', () =>
        site.session(async (it) => {
          for (const sql of PRICES) await it.rows(sql);
          const { gtid } = await it.query('UPDATE app.prices SET cents = 0');
          await it.rows('INSERT INTO app.prices VALUES (3, 300)');
          return gtid;
        }),
      );
      await site.command('undo', 'demo', '--gtid', gtid, '--yes');
      const rows = await until('it is read', () =>
        site.session((it) => it.rows('TABLE app.prices')),
      );
      assert.deepEqual(
        rows.map(({ cents }) => cents),
        [100, 200, 300],
      );
      return gtid;
    },
  },
  {
    name: 'administer',
    claims: ['accounts', 'timeline'],
    async run({ site, stage }) {
      const password = randomUUID();
      await stage.setAccount('admin', password);
      const run = (user: string, sql: string) =>
        until(`${user} runs ${sql.slice(0, 11)}`, () =>
          site.session((it) => it.rows(sql).then(() => true), { user, password }),
        );
      await run('admin', `CREATE USER IF NOT EXISTS tenant IDENTIFIED BY '${password}'`);
      await run('admin', 'GRANT SELECT ON app.* TO tenant');
      await run('tenant', 'SELECT COUNT(*) FROM app.ledger');
      await run('admin', 'DROP USER IF EXISTS tenant');
    },
  },
  {
    name: 'keep-sessions',
    // Any fault may close a session.
    claims: ['all'],
    isPossible: ({ voters }) => voters >= 3,
    async run({ site, stage }) {
      await site.change({ routing: { proxy: { enabled: true } } });
      await stage.settled();
      const login = { user: 'orders', password: stage.accounts.get('orders')!.password };
      const reads = { ...login, ...addressOf((await site.status()).endpoints.replicas) };
      const sessions = [await site.connect(login), await site.connect(reads)];
      try {
        for (const it of sessions) await it.rows("SET time_zone = '+05:45'");
        await site.command('restart', 'demo', ...WAIT);
        for (const it of sessions)
          assert.deepEqual(await it.rows('SELECT @@time_zone AS zone'), [{ zone: '+05:45' }]);
      } finally {
        for (const it of sessions) it.close();
      }
    },
  },
];
