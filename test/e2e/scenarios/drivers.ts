/** Drivers with their default settings on NAME-primary, behind the real kube-proxy. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DRIVERS } from '../../../bench/drivers/clients.ts';
import { startService } from '../../../bench/drivers/service.ts';
import { connectMysql } from '../../support/cluster/profile.ts';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import { eventually } from '../../support/wait.ts';
import { processesOf } from '../pod-processes.ts';
import type { Scenario } from '../scenario.ts';

/** The others must be built first (bench/drivers/README.md). */
const NAMES = process.env['E2E_DRIVERS'] === 'all' ? Object.keys(DRIVERS) : ['mysql2', 'mysql'];

export const DRIVER_SCENARIOS: readonly Scenario[] = [
  {
    name: 'no driver reaches a former primary through the write Service',
    act: async ({ mysql, nodes, say, whole }) => {
      const login = await mysql.credentials();
      const { primary: host } = await mysql.services();
      const admin = await connectMysql({ ...login, host });
      await admin.query('DROP TABLE IF EXISTS app.w');
      await admin.query('CREATE TABLE app.w (client INT, n INT, PRIMARY KEY (client, n))');
      await admin.end();
      const caFile = join(nodes.folder, 'drivers-ca.crt');
      writeFileSync(caFile, await mysql.caBundle());
      // The clients connect to localhost. Each of their connections gets its own to the Service.
      const relay = await startService(`${host}:3306`);
      const stop = new AbortController();
      const written = NAMES.map(() => 0);
      const errors = new Set<string>();
      const report = (id, outcome, text) => {
        if (outcome === 'ok') written[id] += 1;
        else errors.add(`${NAMES[id]}: ${text.replaceAll(/ at line \d+/g, '').slice(0, 160)}`);
      };
      const run = {
        caFile,
        trustStore: '',
        mysql: (await findRealMysqld()).installation.mysql,
        signal: stop.signal,
        report,
      };
      const allWrite = async () => {
        const before = [...written];
        await eventually(
          'every driver writes',
          () => written.every((n, id) => n > before[id] + 5),
          { explain: () => [...errors] },
        );
      };
      const status = async () =>
        JSON.parse(await mysql.kubectl(['get', 'myc', mysql.name, '-o', 'json'])).status;
      try {
        for (const [id, name] of NAMES.entries())
          DRIVERS[name].start([{ id, settings: 'default', port: relay.port, ...login }], run);
        await allWrite();
        for (const event of ['switchover', 'switchover', 'switchover', 'crash']) {
          const { primary, epoch } = await status();
          const pods = await mysql.pods();
          const { containerId } = pods.find(({ name }) => name === primary);
          const target = pods.find(({ name }) => name !== primary).name;
          if (event === 'crash') process.kill(processesOf(containerId).mysqld, 'SIGKILL');
          else
            await mysql.kubectl([
              'annotate',
              '--overwrite',
              'myc',
              mysql.name,
              `radondb.com/switchover=drivers-${epoch} to=${target}`,
            ]);
          await eventually(event, async () => (await status()).epoch > epoch, { everyMs: 500 });
          await whole();
          await allWrite();
          say(`${NAMES.join(', ')} write after the ${event} of ${primary}`);
        }
        const labels = `radondb.com/cluster=${mysql.name},radondb.com/role=replica`;
        const replicas = async () =>
          (await mysql.kubectl(['get', 'pods', '-l', labels, '-o', 'name'])).trim().split('\n');
        await eventually('both replicas serve reads', async () => (await replicas()).length === 2, {
          everyMs: 500,
        });
        for (const error of errors) say(error);
        assert.deepEqual(
          [...errors].filter((it) => /read-only/.test(it)),
          [],
        );
      } finally {
        stop.abort();
        relay.close();
      }
    },
  },
];
