/** The clients of docs/guides/change-data-capture.md, with the settings that it gives. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { startBareServer } from '../../../../support/mysql/bare-server.ts';
import { eventually } from '../../../../support/wait.ts';
import { blocks, shell, succeeded } from '../../../applications/cluster/applications/guide.ts';
import { fetchDebezium, fetchMysqlReplication } from './programs.ts';

export const guide = (heading: string, language: string): string =>
  blocks(heading, language, 'guides/change-data-capture.md')[0];

const DEADLINE_MS = 120_000;
const ENGINE = `
name=test
offset.storage.file.filename=offsets
offset.flush.interval.ms=500
schema.history.internal=io.debezium.storage.file.history.FileSchemaHistory
schema.history.internal.file.filename=schema-history
converter.schemas.enable=false
`;

/** A folder with the files that the guide's commands expect, for one account. */
export async function workplace(folder: string, login, installation, schema = 'shop') {
  const values = { HOST: login.host, PORT: login.port, PASSWORD: login.password };
  const words = { ...values, shop: schema, cdc: login.user };
  const block = (heading: string, language: string) =>
    guide(heading, language).replaceAll(/\b(HOST|PORT|PASSWORD|shop|cdc)\b/g, (it) => words[it]);
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'ca.crt'), login.ca);
  await writeFile(join(folder, 'client.cnf'), block('Enable the endpoint', 'ini'));
  const programs = ['mysql', 'mysqldump', 'mysqlbinlog'].map((name) => {
    const { file, args } = installation[name];
    return `${name}() { ${[file, ...args].map((word) => `'${word}'`).join(' ')} "$@"; }\n`;
  });
  const run = (script: string, env = {}) => shell(programs.join('') + script, folder, env);
  return { folder, installation, block, run };
}

/**
 * Starts a program that prints one event per line, and collects the changes of rows.
 * @param restartOn the program is started again if it exits with this in its log, as a supervisor does
 */
function consume(folder: string, name: string, command: string[], { env, restartOn } = {}) {
  const logFile = join(folder, `${name}.log`);
  const changes = [];
  let [child, closed] = Array.of();
  let [log, restarts, isOver] = ['', 0, false];
  function start() {
    log = '';
    child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], {
      cwd: folder,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    child.stderr.on('data', (text) => (log += text));
    child.stderr.pipe(createWriteStream(logFile, { flags: 'a' }));
    createInterface(child.stdout).on('line', (line) => {
      const { op, before, after, source } = JSON.parse(line) ?? {};
      if (op) changes.push({ op, before, after, table: source.table, gtid: source.gtid });
    });
    closed = once(child, 'close').then(() => {
      isOver ||= !restartOn?.test(log);
      if (isOver) return;
      restarts += 1;
      start();
    });
  }
  start();
  return {
    changes,
    restarts: () => restarts,
    async until(what: string, isDelivered: (change) => boolean) {
      const explain = () => log.replaceAll(/^\tat .*\n/gm, '').slice(-5_000);
      const look = () =>
        changes.findLast(isDelivered) ??
        (isOver && assert.fail(`${name} did not deliver ${what}:\n${explain()}`));
      await eventually(`${name} delivers ${what}`, look, {
        withinMs: DEADLINE_MS,
        everyMs: 100,
        explain,
      });
    },
    async stop() {
      isOver = true;
      child.kill('SIGKILL');
      await closed;
    },
  };
}

/** A second start in the same place resumes from the stored offset. */
export async function startDebezium({ folder, block, run }) {
  const jars = await fetchDebezium();
  succeeded(await run(`[ -e ca.p12 ] || ${block('Debezium', 'sh')}`));
  await writeFile(join(folder, 'debezium.properties'), block('Debezium', 'properties') + ENGINE);
  // This hosts file replaces DNS, so no other name can be resolved.
  await writeFile(join(folder, 'hosts'), `127.0.0.1 localhost ${hostname()}\n`);
  const command = [
    ...['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Djdk.net.hosts.file=hosts'],
    ...['-Dorg.slf4j.simpleLogger.showDateTime=true', '-Dfile.encoding=UTF-8'],
    ...['-cp', `${jars}/*:${jars}`, 'Follow', 'debezium.properties'],
  ];
  const restartOn = /Engine has failed with.*Communications link failure/s;
  return consume(folder, 'Debezium', command, { restartOn });
}

export async function startPython({ folder, block }, position: string) {
  await writeFile(join(folder, 'guide.py'), block('Python', 'python'));
  const command = ['python3', '-B', join(import.meta.dirname, 'consumer.py'), position];
  const env = { PYTHONPATH: `${folder}:${await fetchMysqlReplication()}` };
  return consume(folder, 'mysql-replication', command, { env });
}

export async function startGoMysql({ folder, block, run }, position: string) {
  const settings = `package main
import ("crypto/tls"; "crypto/x509"; "time"; "github.com/go-mysql-org/go-mysql/replication")
func settings(ca *x509.CertPool) replication.BinlogSyncerConfig {
${block('go-mysql', 'go')}return config
}`;
  await writeFile(join(folder, 'guide.go'), settings);
  const env = { FROM: join(import.meta.dirname, 'go-mysql'), CGO_ENABLED: '0' };
  succeeded(await run('cp "$FROM"/* .; go build -buildvcs=false -o follow', env));
  return consume(folder, 'go-mysql', ['./follow', position]);
}

/** A mysqld without an agent that loads a dump and then replicates from the endpoint. */
export async function startReplica({ folder, installation, block, run }, options: string[] = []) {
  const settings = [...block('MySQL replica', 'ini').matchAll(/^(\w+) = (.+)$/gm)];
  const server = await startBareServer(installation, [
    ...settings.map(([, name, value]) => `--${name}=${value}`),
    ...['--sync-binlog=0', '--innodb-flush-log-at-trx-commit=0', ...options],
  ]);
  const statements = block('MySQL replica', 'sql').replace('/etc/mysql', folder);
  try {
    await writeFile(join(folder, 'replicate.sql'), statements);
    const load = `mysql --no-defaults -h 127.0.0.1 -P ${server.root.port} -u root`;
    succeeded(await run(`${block('MySQL replica', 'sh')}cat dump.sql replicate.sql | ${load}`));
  } catch (error) {
    await server.close();
    throw error;
  }
  return {
    sql: server.sql,
    stop: server.close,
    async until(gtids: string) {
      let errors = '';
      const look = async () => {
        const [[late]] = await server.sql(`SELECT WAIT_FOR_EXECUTED_GTID_SET('${gtids}', 1)`);
        if (Number(late) === 0) return true;
        const [[it]] = await server.session.query({
          sql: 'SHOW REPLICA STATUS',
          rowsAsArray: false,
        });
        errors = `${it.Last_IO_Error} ${it.Last_SQL_Error}`;
        const isStopped = [it.Replica_IO_Running, it.Replica_SQL_Running].includes('No');
        return isStopped && assert.fail(`The replica stopped before ${gtids}: ${errors}`);
      };
      await eventually(`the replica has ${gtids}`, look, {
        withinMs: DEADLINE_MS,
        explain: () => errors,
      });
    },
  };
}
