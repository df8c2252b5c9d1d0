/** Clients and proxies that vanish in the middle of a transaction. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../chaos/open-transactions.ts';
import { untilTrue } from '../../nodes/cluster.ts';
import type { Scenario } from '../scenario.ts';

/** The rule is in the network namespace of this run. */
function dropReplies(action: '-I' | '-D', port: number): void {
  execFileSync('iptables', ['-w', action, ...`INPUT -p tcp --dport ${port} -j DROP`.split(' ')]);
}

export const LOST_CLIENT_SCENARIOS: readonly Scenario[] = [
  {
    name: 'locks of vanished clients and proxies are released',
    act: async ({ mysql, primary, replica, nodeOf, say, signal }) => {
      const direct = { ...(await mysql.credentials()), host: primary.ip, port: 3306 };
      const proxied = { ...direct, port: 6446 };
      const observer = await connect(direct);
      await observer.query('CREATE TABLE app.held (name VARCHAR(40) PRIMARY KEY)');
      await observer.query('SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED');
      /** Opens two transactions. The second one later has a reply in flight. */
      const begin = (path, login) =>
        Array.fromAsync(['idle', 'busy'], async (state) => {
          const session = await connect(login);
          await session.query('BEGIN');
          await session.query('INSERT INTO app.held VALUES (?)', [`${path} ${state}`]);
          return session;
        });
      const live = [await begin('live direct', direct), await begin('live proxied', proxied)];
      const lost = [await begin('direct', direct), await begin('proxied', proxied)];
      const all = [...live, ...lost, await begin('lost proxy', { ...proxied, host: replica.ip })];
      const ports = lost.flat().map((session) => session.connection.stream.localPort);
      for (const [, busy] of all) busy.query('DO SLEEP(5)').catch(() => {});
      await sleep(500, undefined, { signal });
      for (const port of ports) dropReplies('-I', port);
      await nodeOf(replica).isolate(replica.ip, true);
      try {
        let held = '';
        const isReleased = async () => {
          const [rows] = await observer.query('SELECT name FROM app.held ORDER BY name');
          const names = rows.map(({ name }) => name);
          if (names.join(', ') !== held) say(`open transactions: ${names.join(', ')}`);
          held = names.join(', ');
          return names.every((name) => name.startsWith('live'));
        };
        await untilTrue('the transactions are rolled back', signal, isReleased, 90_000);
        for (const session of live.flat()) await session.query('COMMIT');
        assert.equal((await observer.query('SELECT 1 FROM app.held'))[0].length, 4);
        await observer.query('DROP TABLE app.held');
      } finally {
        for (const port of ports) dropReplies('-D', port);
        await nodeOf(replica).isolate(replica.ip, false);
        for (const session of [observer, ...all.flat()]) session.destroy();
      }
    },
  },
];
