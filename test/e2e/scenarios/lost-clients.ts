/** Clients and proxies that vanish in the middle of a transaction. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { NEUTRAL_ADDRESS } from '@radondb/api';
import { untilTrue } from '../../nodes/cluster.ts';
import { createConnection } from '../../support/mysql/mysql2.ts';
import type { Scenario } from '../scenario.ts';
import { declare } from './hosts.ts';
import { HOSTS_KNOWN_AFTER_MS, readyProxies } from './proxy.ts';

/** The rule is in the network namespace of this run. */
function dropReplies(action: '-I' | '-D', port: number): void {
  execFileSync('iptables', ['-w', action, ...`INPUT -p tcp --dport ${port} -j DROP`.split(' ')]);
}

export const LOST_CLIENT_SCENARIOS: readonly Scenario[] = [
  {
    name: 'locks of vanished clients are released on every path',
    cluster: {
      quota: ['pods=10'],
      spec: { tls: { mode: 'required' }, routing: { proxy: { enabled: true } } },
    },
    act: async (stage) => {
      const { mysql, primary, replica, nodeOf, say, signal } = stage;
      const [proxy] = await readyProxies(stage);
      // This account makes the replica's proxy use the relay of the primary.
      await declare(stage, 'restricted', [replica.ip]);
      await sleep(HOSTS_KNOWN_AFTER_MS, undefined, { signal });
      const account = { ...(await mysql.credentials()), ssl: { ca: await mysql.caBundle() } };
      const connect = async (target) =>
        (await createConnection({ ...account, ...target })).on('error', () => {});
      const paths = {
        direct: { host: primary.ip, port: 3306 },
        proxied: { host: primary.ip, port: 6446 },
        terminated: { host: proxy.ip, port: proxy.ports[0] },
      };
      const observer = await connect(paths.direct);
      await observer.query('CREATE TABLE app.held (name VARCHAR(40) PRIMARY KEY)');
      await observer.query('SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED');
      /** Opens two transactions. The second one later has a reply in flight. */
      const begin = (path, target) =>
        Array.fromAsync(['idle', 'busy'], async (state) => {
          const session = await connect(target);
          await session.query('BEGIN');
          await session.query('INSERT INTO app.held VALUES (?)', [`${path} ${state}`]);
          return session;
        });
      const onEachPath = (fate) =>
        Array.fromAsync(Object.entries(paths), ([path, target]) =>
          begin(`${fate} ${path}`, target),
        );
      const [live, lost] = [await onEachPath('live'), await onEachPath('lost')];
      const relayed = await begin('lost relayed', { ...paths.proxied, host: replica.ip });
      const [[{ user }]] = await relayed[0].query('SELECT USER() AS user');
      assert.equal(user, `${account.user}@${NEUTRAL_ADDRESS}`);
      const all = [...live, ...lost, relayed];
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
        assert.equal((await observer.query('SELECT 1 FROM app.held'))[0].length, 6);
      } finally {
        for (const port of ports) dropReplies('-D', port);
        await nodeOf(replica).isolate(replica.ip, false);
        // The driver only half-closes a socket, which then waits for a peer that may never answer.
        for (const session of [observer, ...all.flat()]) session.connection.stream.destroy();
        // Its finalizer needs the cluster, which is deleted with the namespace.
        await mysql.kubectl(['delete', 'myu', 'restricted'], 60_000);
      }
    },
  },
];
