/** How long `radondb verify` takes for many small tables, relative to mysqldump. See README.md. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { parseArgs, promisify } from 'node:util';
import { connectMysql } from '../../test/support/cluster/profile.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';

const { values } = parseArgs({
  options: {
    pairs: { type: 'string', default: '5' },
    tables: { type: 'string', default: '10000' },
  },
});
const ROWS = Array.from({ length: 100 }, (_, id) => `(${id}, 'name ${id}', ${id}.5, NOW())`);
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const found = await findRealMysqld();
assert.ok('installation' in found && found.installation.mysqldump, 'mysqldump is not installed');
const { mysqldump } = found.installation;
const demo = new DemoCluster({}, { durability: 'standard' });

/** The user and system time of a process, at 100 ticks a second. */
function cpuSeconds(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

try {
  await demo.ok('up', '--detach', '--timeout', '220s');
  await demo.whole();
  const login = await demo.login();
  const client = await connectMysql(login);
  for (let at = 0; at < Number(values.tables); at += 1) {
    await client.query(
      `CREATE TABLE t${at} (id INT PRIMARY KEY, name VARCHAR(40), price DECIMAL(9,2), at DATETIME, KEY (name))`,
    );
    await client.query(`INSERT INTO t${at} VALUES ${ROWS}`);
  }
  await client.end();
  await demo.whole();
  const { local } = await demo.member((await demo.status()).primary);
  const [host, port] = local.mysqlAddress.split(':');
  const args = [
    ...[...mysqldump.args, '--no-defaults', `-h${host}`, `-P${port}`, `-u${login.user}`],
    ...['--single-transaction', '--no-tablespaces', '--set-gtid-purged=OFF'],
    ...['--result-file=/dev/null', login.database],
  ];
  const env = { ...process.env, MYSQL_PWD: login.password };
  const commands = {
    mysqldump: () => promisify(execFile)(mysqldump.file, args, { env }),
    verify: () => demo.ok('verify', 'demo'),
  };
  const pids = (await demo.status()).members.map((member) => member.local.mysqldPid);
  await commands.mysqldump();
  const ratios: number[] = [];
  for (let pair = 0; pair < Number(values.pairs); pair += 1) {
    const seconds = { mysqldump: 0, verify: 0 };
    for (const kind of pair % 2 === 0 ? ['mysqldump', 'verify'] : ['verify', 'mysqldump']) {
      const before = pids.map(cpuSeconds);
      const startedMs = performance.now();
      await commands[kind]();
      seconds[kind] = (performance.now() - startedMs) / 1_000;
      const used = pids.map((pid, at) => (cpuSeconds(pid) - before[at]).toFixed(2));
      print(`  ${kind}: CPU seconds of each mysqld: ${used.join(', ')}`);
    }
    ratios.push(seconds.verify / seconds.mysqldump);
    print(
      `mysqldump: ${seconds.mysqldump.toFixed(2)} s; verify: ${seconds.verify.toFixed(2)} s; load average: ${loadavg()[0].toFixed(1)}`,
    );
  }
  const median = ratios.toSorted((a, b) => a - b)[Math.floor(ratios.length / 2)];
  print(`verify takes ${median.toFixed(2)} times as long (median; target: at most 2).`);
} finally {
  await demo.close();
}
