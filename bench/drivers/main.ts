/** What five MySQL drivers see of switchovers and failovers. See README.md. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectlOf } from '../../test/support/cluster/demo-kubectl.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import mysql, { type RowDataPacket } from '../../test/support/mysql/mysql2.ts';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';
import { build, type Client, DRIVERS } from './clients.ts';
import { startService } from './service.ts';

const SWITCHOVERS = 10;
const SERVICE_DELAY_MS = 2_000;
const FREEZE_MS = 25_000;

interface Watched extends Client {
  readonly driver: string;
  readonly label: string;
  readonly acknowledged: number[];
  lastOkMs: number;
  /** Of the current event. */
  longestGapMs: number;
  errors: Set<string>;
}

const print = (line: string): boolean => process.stdout.write(`${line}\n`);
const mysqld = await findRealMysqld();
if ('reason' in mysqld) throw new Error(mysqld.reason);
assert.ok(mysqld.installation.mysql !== null, 'The mysql client is not installed beside mysqld');
build();
if (process.argv.includes('--build-only')) process.exit(0);

const demo = new DemoCluster({}, { durability: 'standard' });
const stop = new AbortController();
const clients: Watched[] = [];
const service = await startService('127.0.0.1:1');

async function currentPrimary() {
  const { primary, members } = await demo.status();
  return members?.find(({ name }) => name === primary)?.local;
}

/** Each account first logs in over TLS, so that it works until the primary changes. */
async function createAccounts(port: number): Promise<void> {
  const own = clients.filter(({ user }) => user.startsWith('own'));
  const items = own.flatMap(({ user: name, password }) => [
    { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { password } },
    {
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlUser',
      metadata: { name },
      spec: {
        clusterRef: { name: 'demo' },
        passwordSecretRef: { name },
        grants: [{ schema: 'app', privileges: ['ALL'] }],
      },
    },
  ]);
  const file = join(demo.folder, 'accounts.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await (await kubectlOf(demo))('apply', '-f', file);
  for (const { user, password } of own) {
    const login = { host: '127.0.0.1', port, user, password, ssl: { rejectUnauthorized: false } };
    await demo.eventually(`the account ${user}`, async () => {
      const connection = await mysql.createConnection(login).catch(() => null);
      await connection?.end();
      return connection !== null;
    });
  }
}

/** Runs `event` several times, and prints what each client saw. */
async function measure(title: string, times: number, event: () => Promise<void>): Promise<void> {
  const seen = clients.map(() => ({ gaps: [] as number[], errors: [] as string[], stuck: 0 }));
  for (let turn = 0; turn < times; turn += 1) {
    const startedMs = performance.now();
    for (const client of clients) Object.assign(client, { longestGapMs: 0, errors: new Set() });
    await event();
    const nowMs = performance.now();
    for (const [i, { longestGapMs, lastOkMs, errors }] of clients.entries()) {
      const mine = seen[i];
      assert.ok(mine !== undefined);
      mine.gaps.push(Math.min(nowMs - startedMs, Math.max(longestGapMs, nowMs - lastOkMs)));
      mine.errors.push(...errors);
      if (nowMs - lastOkMs > 1_000) mine.stuck += 1;
    }
  }
  print(`\n== ${title}`);
  for (const [i, { gaps, errors, stuck }] of seen.entries()) {
    const sorted = gaps.toSorted((a, b) => a - b).map((ms) => (ms / 1_000).toFixed(1));
    const pause = `pause median ${sorted[Math.floor(times / 2)]} s, longest ${sorted.at(-1)} s`;
    print(`${clients[i]?.label}: ${pause}${stuck > 0 ? `, NOT RECOVERED ${stuck}x` : ''}`);
    for (const [text, all] of Map.groupBy(errors, (it) => it)) print(`    ${all.length}x ${text}`);
  }
}

async function followPrimary(from: string | undefined): Promise<void> {
  let address: string | undefined;
  await demo.eventually('another primary', async () => {
    address = (await currentPrimary())?.mysqlAddress;
    return address !== undefined && address !== from;
  });
  service.moveTo(address ?? '');
}

async function switchOver(): Promise<void> {
  await demo.ok('switchover', 'demo');
  await Promise.all([sleep(SERVICE_DELAY_MS), currentPrimary()]).then(([, primary]) =>
    service.moveTo(primary?.mysqlAddress ?? ''),
  );
  await sleep(5_000);
}

async function failOver(signal: 'SIGKILL' | 'SIGSTOP'): Promise<void> {
  const primary = await currentPrimary();
  const pids = [primary?.mysqldPid, primary?.agentPid].filter((pid) => pid !== undefined);
  const over = sleep(FREEZE_MS);
  for (const pid of pids) process.kill(pid, signal);
  if (signal === 'SIGSTOP')
    stop.signal.addEventListener('abort', () => pids.map((pid) => process.kill(pid, 'SIGKILL')));
  await followPrimary(primary?.mysqlAddress);
  await over;
}

function defineClients(application: Pick<Client, 'port' | 'user' | 'password'>): void {
  for (const [driver, { encrypted, unencrypted }] of Object.entries(DRIVERS)) {
    const add = (settings: string, path: string, login: Partial<Client>) =>
      clients.push({
        ...application,
        ...login,
        id: clients.length,
        driver,
        settings,
        label: `${driver}, ${settings}, ${path}`,
        acknowledged: [],
        lastOkMs: 0,
        longestGapMs: 0,
        errors: new Set(),
      });
    for (const settings of [...encrypted, ...unencrypted]) add(settings, 'proxy', {});
    for (const settings of ['default', 'recommended'])
      add(settings, 'direct', { port: service.port });
    for (const settings of unencrypted) {
      const login = { user: `own${clients.length}`, password: randomBytes(16).toString('hex') };
      add(settings, 'proxy, own account', login);
    }
  }
}

function report(id: number, outcome: string, text: string): void {
  const client = clients[id];
  if (client === undefined || stop.signal.aborted) return;
  if (outcome !== 'ok') {
    client.errors.add(
      text.replaceAll(/ at line \d+|\d+ms|HikariPool-\d+|own\d+/g, '').slice(0, 220),
    );
    return;
  }
  client.acknowledged.push(Number(text));
  client.longestGapMs = Math.max(client.longestGapMs, performance.now() - client.lastOkMs);
  client.lastOkMs = performance.now();
}

try {
  await demo.ok('up', '--detach', '--timeout', '220s');
  await demo.sql('CREATE TABLE app.w (client INT, n INT, PRIMARY KEY (client, n))');
  const { host, port, user, password } = JSON.parse(
    await demo.ok('credentials', 'demo', '--format', 'json'),
  );
  defineClients({ port, user, password });
  await createAccounts(port);
  await followPrimary(undefined);
  const caFile = join(demo.data, 'clusters/demo/ca.crt');
  const trustStore = join(demo.folder, 'ca.p12');
  const store = ['-keystore', trustStore, '-storepass', 'changeit'];
  execFileSync('keytool', ['-importcert', '-noprompt', '-file', caFile, ...store]);
  const run = { caFile, trustStore, mysql: mysqld.installation.mysql, signal: stop.signal, report };
  for (const [driver, { start }] of Object.entries(DRIVERS))
    start(
      clients.filter((it) => it.driver === driver),
      run,
    );
  await measure('Start', 1, () => sleep(12_000));
  await measure(`${SWITCHOVERS} switchovers`, SWITCHOVERS, switchOver);
  await measure('The primary is killed', 1, () => failOver('SIGKILL'));
  await demo.eventually('three members', async () => (await demo.status()).readyMembers === '3/3');
  await measure('The primary is frozen', 1, () => failOver('SIGSTOP'));
  stop.abort();
  const reader = await mysql.createConnection({ host, port, user, password });
  const [rows] = await reader.query<RowDataPacket[]>('SELECT client, n FROM app.w');
  await reader.end();
  const present = new Set(rows.map((row) => `${row['client']} ${row['n']}`));
  const acknowledged = clients.flatMap((it) => it.acknowledged.map((n) => `${it.id} ${n}`));
  const lost = acknowledged.filter((row) => !present.has(row));
  print(
    `\nEpoch ${(await demo.status()).epoch}: ${acknowledged.length} rows acknowledged, ${lost.length} lost`,
  );
  assert.deepEqual(lost, []);
} finally {
  stop.abort();
  service.close();
  await demo.close();
}
