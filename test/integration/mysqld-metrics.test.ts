/** The agent's metrics of a real mysqld, beside those of the real mysqld_exporter. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { EXPORTER_COLLECTORS } from '@radondb/api/v1';
import pino from 'pino';
import {
  type ExporterAccount,
  exporterAccount,
  writeExporterOptions,
} from '../../agent/src/config/exporter-account.ts';
import { MysqldServerAdapter } from '../../agent/src/ha/mysqld/mysqld-server.ts';
import type { ControlledMysqld } from '../../agent/src/ha/ports.ts';
import { ServerMetrics } from '../../agent/src/metrics/server-metrics.ts';
import { START_HOOKS as hooks } from '../../agent/src/running-features.ts';
import { withExporter } from '../../controller/src/kinds/cluster/resources/exporter.ts';
import { freePorts } from '../support/machine/ports.ts';
import { parseExposition, scrape } from '../support/monitoring/exposition.ts';
import { skipWithout, startServer } from '../support/monitoring/programs.ts';
import {
  eventually,
  findRealMysqld,
  freeze,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';

/** Set it to try another version than Debian's. */
const EXPORTER = process.env['RADONDB_MYSQLD_EXPORTER'] ?? 'prometheus-mysqld-exporter';
const found = await findRealMysqld();
const skip =
  'reason' in found ? found.reason : await skipWithout('prometheus-mysqld-exporter', 'promtool');
const log = pino({ enabled: false });

describe('the metrics of mysqld', { skip }, () => {
  let sandbox: MysqldSandbox;
  let member: SandboxMember;
  let server: ControlledMysqld;
  let metrics: ServerMetrics;
  let account: ExporterAccount;
  let optionFile: string;
  const ours = async () => parseExposition(await metrics.text());
  const application = async () => {
    const { user, password } = sandbox.credentials.application;
    return await member.client(user, password);
  };

  async function startExporter(t, args) {
    const [port] = await freePorts(1);
    const own = [`--config.my-cnf=${optionFile}`, `--web.listen-address=127.0.0.1:${port}`];
    t.after(await startServer(EXPORTER, [...own, ...args], `http://127.0.0.1:${port}/`));
    return async () => await scrape(`http://127.0.0.1:${port}/metrics`);
  }

  before(async () => {
    // A session time zone that differs from the system's must not change the age of a transaction.
    sandbox = await openMysqldSandbox(found.installation, { myCnf: ['default-time-zone=+08:00'] });
    member = await sandbox.member('demo-0');
    const { credentials, directory } = sandbox;
    account = exporterAccount(credentials.agent.password);
    server = new MysqldServerAdapter(member.config, { ...credentials, exporter: account }, log, {
      hooks,
    });
    await server.initialise(NEVER);
    // The first start also loads the time zones from its init file, and the second one does not.
    for (const isFirst of [true, false]) {
      await server.start(NEVER);
      const users = `SELECT 1 FROM mysql.user WHERE user = '${account.user}'`;
      assert.equal((await server.sql.rows('test', users)).length, 1);
      if (isFirst) await server.kill();
    }
    assert.equal(String((await server.sql.content()).executed), '');
    await server.sql.open();
    await server.sql.ensureApplicationAccount(credentials.application);
    const client = await application();
    await client.query('CREATE TABLE shop.orders (id INT PRIMARY KEY AUTO_INCREMENT)');
    await client.query('INSERT INTO shop.orders VALUES (), (), ()');
    await writeFile(join(directory, 'agent'), credentials.agent.password);
    optionFile = join(directory, 'exporter.cnf');
    await writeExporterOptions(optionFile, directory, member.config.listen.mysql.port);
    metrics = new ServerMetrics({
      config: member.config,
      dataFolder: join(member.config.directory, 'mysql'),
      sql: () => server.sql,
      log,
    });
  });
  after(async () => {
    await server?.kill();
    await server?.sql.close();
    await sandbox?.close();
  });

  it('have the names and values of mysqld_exporter', async (t) => {
    const theirs = await startExporter(t, ['--collect.binlog_size']);
    const compared = (samples) =>
      [...samples.keys()].filter((name) =>
        /^mysql_(up|global_|version_|binlog_(size|files))/.test(name),
      );
    // Debian's version does not read the dates of certificates that begin with a one-digit day.
    const names = (samples) =>
      compared(samples).filter((name) => !/_not_(after|before)$/.test(name));
    const reference = await theirs();
    assert.ok(names(reference).length > 800);
    assert.deepEqual(names(await ours()).toSorted(), names(reference).toSorted());
    // These gauges depend on who is connected.
    const volatile = /_(threads_\w+|open_files|global_connection_memory|last_query_\w+)$/;
    let different = compared(reference).filter((name) => !volatile.test(name));
    // A value must lie between two readings of the exporter. A gauge can leave that range by chance.
    for (let round = 0; round < 5 && different.length > 0; round += 1) {
      const [first, agent, second] = [await theirs(), await ours(), await theirs()];
      different = different.filter((name) => {
        const [low, high] = [first.get(name), second.get(name)].toSorted((a, b) => a - b);
        return !(agent.get(name) >= low && agent.get(name) <= high);
      });
    }
    assert.deepEqual(different, []);
    assert.ok((await ours()).get('mysql_global_status_commands_total{command="insert"}') > 0);
  });

  it('are accepted by the parser of Prometheus', async () => {
    const { status, stderr } = spawnSync('promtool', ['check', 'metrics'], {
      input: await metrics.text(),
      encoding: 'utf8',
    });
    // 3 is for advice on style, which the names of mysqld_exporter do not follow.
    assert.ok(status === 0 || status === 3, stderr);
  });

  it('include the volume, the certificate and the age of the oldest transaction', async () => {
    const idle = await ours();
    const size = execFileSync('df', ['-B1', '--output=size', member.directory]).toString();
    assert.equal(idle.get('radondb_volume_capacity_bytes'), Number(/\d+\s*$/.exec(size)[0]));
    assert.ok(idle.get('radondb_volume_available_bytes') > 0);
    assert.equal(
      idle.get('radondb_certificate_expiry_timestamp_seconds'),
      idle.get('mysql_global_status_ssl_server_not_after'),
    );
    const client = await application();
    await client.query('BEGIN');
    await client.query('INSERT INTO shop.orders VALUES ()');
    const age = async () => {
      // InnoDB refreshes its list of transactions only when it has not been read for 100 ms.
      await client.query('DO SLEEP(0.2)');
      return (await ours()).get('radondb_mysqld_oldest_transaction_seconds');
    };
    await eventually('the transaction is a second old', async () => (await age()) >= 1);
    assert.ok((await age()) < 600);
    // A switchover is refused on the same reading.
    assert.deepEqual(await server.sql.longTransactions(600), []);
    assert.equal((await server.sql.longTransactions(0.5)).length, 1);
    await client.query('ROLLBACK');
    await eventually('no transaction is open', async () => (await age()) === 0);
  });

  it('of the sidecar come from every collector, with an account that can read no rows', async (t) => {
    const pod = { initContainers: [{}], containers: [{}], volumes: [] };
    const { args } = withExporter(pod, { exporter: { collectors: EXPORTER_COLLECTORS } })
      .containers[1];
    const flags = args.filter((arg) => arg.includes('collect.'));
    const samples = await (await startExporter(t, flags))();
    const names = [...samples.keys()];
    assert.equal(samples.get('mysql_up'), 1);
    const failures = names.filter(
      (name) =>
        (name.startsWith('mysql_exporter_collector_success') && samples.get(name) === 0) ||
        (name.startsWith('mysql_exporter_scrape_errors_total') && samples.get(name) > 0),
    );
    // Before 0.16, the exporter uses SHOW SLAVE STATUS, which MySQL 8.4 has removed.
    assert.deepEqual(
      failures.filter((name) => !name.includes('slave_status')),
      [],
    );
    assert.ok(names.some((name) => /^mysql_info_schema_table_rows.*"orders"/.test(name)));
    assert.ok(names.some((name) => /^mysql_info_schema_auto_increment.*"orders"/.test(name)));
    assert.ok(!names.some((name) => name.startsWith('mysql_global_')));

    const client = await member.client(account.user, account.password);
    for (const statement of [
      'SELECT * FROM shop.orders',
      'SELECT * FROM mysql.user',
      'INSERT INTO shop.orders VALUES ()',
      'CREATE TABLE shop.child (id INT PRIMARY KEY)',
      'SET GLOBAL max_connections = 10',
      'UPDATE performance_schema.setup_consumers SET ENABLED = "NO"',
    ])
      await assert.rejects(client.query(statement), /denied/, statement);
    assert.deepEqual(await server.sql.accountsThatBypassFence(), []);
  });

  it('say that mysqld is down while it hangs, and return afterwards', async () => {
    await freeze(server.pid);
    const hung = await Promise.all([ours(), ours()]).finally(() =>
      process.kill(server.pid, 'SIGCONT'),
    );
    for (const samples of hung) {
      assert.equal(samples.get('mysql_up'), 0);
      assert.ok(!samples.has('mysql_global_status_uptime'));
      assert.ok(samples.get('mysql_binlog_size_bytes') > 0);
    }
    assert.equal((await ours()).get('mysql_up'), 1);
  });
});
