/** An existing application moves into a default local cluster, whose primary then dies under load. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { findMysqld, findOnPath } from '@radondb/binaries';
import { clusterLayout, dataFolderLayout } from '@radondb/local-runtime';
import { connectMysql } from '../cluster/profile.ts';
import { DemoCluster } from '../cluster/radondb-command.ts';
import { CLI, finish } from '../mysql/single-server.ts';
import { steadyWriter } from '../workloads/steady-writer.ts';

const DUMP = fileURLToPath(new URL('dumps/mysqldump-8.0.sql', import.meta.url));

/** Why the scenario cannot run, or false. */
export async function whyNoLoadTools(): Promise<string | false> {
  for (const tool of ['sysbench', 'pt-online-schema-change'])
    if ((await findOnPath(tool, process.env)).length === 0) return `${tool} is not installed`;
  return false;
}

async function succeed(file: string, args: string[]): Promise<string> {
  const { code, out, err } = await finish(spawn(file, args), '');
  assert.equal(code, 0, `${file}: ${out}${err}`);
  return out;
}

/** The numbers have no unique key, so a repeated statement would show. */
function* endlessDump(): Generator<string> {
  yield 'CREATE TABLE endless (id SERIAL PRIMARY KEY, n INT);\n';
  for (let n = 1; ; n += 1) yield `INSERT INTO endless (n) VALUES (${n});\n`;
}

/** @returns the version of the server that it ran on */
export async function moveIn(t: TestContext, env: NodeJS.ProcessEnv = {}): Promise<string> {
  // sysbench 1.0 cannot use TLS without a client certificate.
  const demo = new DemoCluster(env, { allowsPlaintext: true });
  t.after(() => demo.close());
  const { mysqldump } = await findMysqld({
    env: { ...process.env, ...env },
    fetch: 'never',
  });
  await demo.ok('up', '--detach', '--timeout', '200s');
  const login = { ...(await demo.login()), database: 'store' };
  const { host, port, user, password } = login;
  const { clientFile } = clusterLayout(dataFolderLayout(demo.data), 'demo');
  const query = async (sql: string) => {
    const connection = await connectMysql(login);
    try {
      return ((await connection.query({ sql, rowsAsArray: true }))[0] as unknown[][]).flat();
    } finally {
      await connection.end();
    }
  };

  assert.match(
    await demo.ok('import', 'demo', DUMP, '--database', 'store'),
    /4 tables, 2 views, 1 trigger, 2 functions, 1 procedure, 2 events and 6 rows/,
  );
  await succeed('pt-online-schema-change', [
    '--no-version-check',
    '--recursion-method=none',
    '--preserve-triggers',
    '--alter=ADD COLUMN coupon INT NOT NULL DEFAULT 7',
    '--execute',
    `F=${clientFile},D=store,t=purchase`,
  ]);

  const config = join(demo.folder, 'sysbench.cnf');
  writeFileSync(config, `mysql-password=${password}\n`, { mode: 0o600 });
  const workload = [
    `--config-file=${config}`,
    `--mysql-host=${host}`,
    `--mysql-port=${port}`,
    `--mysql-user=${user}`,
    '--mysql-db=store',
    'oltp_insert',
  ];
  await succeed('sysbench', [...workload, 'prepare']);
  const before = await demo.status();
  const { mysqldPid } = (await demo.member(before.primary)).local;
  const writer = await steadyWriter(login);
  const sysbench = spawn('sysbench', [...workload, '--threads=8', '--time=120', 'run']);
  const sysbenchEnded = finish(sysbench, '');
  const importArgs = ['import', 'demo', '-', '--database', 'store', '--data', demo.data];
  const importer = spawn(process.execPath, [...CLI, ...importArgs]);
  const importEnded = finish(importer);
  Readable.from(endlessDump()).pipe(importer.stdin);
  try {
    await writer.writes(50);
    await demo.eventually('load from sysbench', async () => {
      return Number(await query('SELECT COUNT(*) FROM sbtest1')) >= 2000;
    });
    await demo.eventually('rows from the running import', async () => {
      return (await query('SELECT n FROM endless LIMIT 1').catch(() => [])).length > 0;
    });
    if (sysbench.exitCode !== null) {
      const { out, err } = await sysbenchEnded;
      assert.fail(`sysbench has ended early: ${out}${err}\n${await demo.ok('logs', 'demo')}`);
    }
    if ((await demo.status()).epoch !== before.epoch)
      assert.fail(`the load alone has caused a failover:\n${await demo.ok('logs', 'demo')}`);
    process.kill(mysqldPid, 'SIGKILL');
    await demo.eventually('a new primary', async () => {
      const { epoch, primary } = await demo.status();
      return primary !== undefined && epoch > before.epoch;
    });
    await writer.writes(50);
    await demo.eventually('the import stops', async () => importer.exitCode !== null);
  } finally {
    importer.kill('SIGKILL');
    sysbench.kill();
    await sysbenchEnded;
    await writer.close();
  }

  const { acknowledged, errors } = await writer.stop();
  assert.ok(errors.length > 0, 'the writer has lost its connection');
  const stored = new Set(await query('SELECT n FROM steady'));
  assert.deepEqual(
    acknowledged.filter((n) => !stored.has(n)),
    [],
  );
  const { code, err } = await importEnded;
  assert.equal(code, 1, err);
  assert.match(err, /connection to the primary was lost.*\n.*was not repeated/);
  const reported = Number(/1 table and ([\d,]+) rows?/.exec(err)?.[1].replaceAll(',', ''));
  const [rows, highest] = await query('SELECT COUNT(*), MAX(n) FROM endless');
  assert.ok(rows === highest && [reported, reported + 1].includes(rows), `${rows} rows; ${err}`);
  await demo.sql('INSERT INTO store.purchase (id, customer_id, total) VALUES (9, 1, 50)');
  assert.deepEqual(await query('SELECT coupon FROM purchase'), [7, 7, 7]);
  assert.deepEqual(await query('SELECT message FROM audit'), ['opened', 'purchase; 9']);
  assert.deepEqual(await query('SELECT name FROM big_spender ORDER BY 1'), ["O'Brien", 'Zoë 🐬']);
  await demo.eventually(
    'the enabled event runs on the new primary, and only that one',
    async () => {
      const states = await query(
        'SELECT STATUS FROM information_schema.EVENTS ORDER BY EVENT_NAME',
      );
      return String(states) === 'DISABLED,ENABLED';
    },
  );

  const options = [`--defaults-file=${clientFile}`, '--single-transaction', '--routines', 'store'];
  assert.match(await succeed(mysqldump.file, [...mysqldump.args, ...options]), /count_customers/);
  return String(await query('SELECT @@version'));
}
