/** A managed source changes its binlog format, its settings and its accounts around the cutover. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MYSQL_USERS } from '@radondb/kube/resources';
import { clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';

const { installation, skip } = await serverOfSeries('8.4');
const NATIVE = '--mysql-native-password=ON';
/** As Cloud SQL and as Amazon RDS log theirs. */
const HEARTBEATS = `REPLACE INTO mysql.heartbeat VALUES (1, RAND() * 1e9);
  SET binlog_format = STATEMENT;
  INSERT INTO mysql.heartbeat(id, value) values (2,7) ON DUPLICATE KEY UPDATE value = value + 1`;

/** Runs the cutover in a terminal, and answers its question. @returns what the terminal showed */
async function inTerminal(demo: MigrationDemo, answer: string): Promise<string> {
  const command = '"$NODE" --conditions=@radondb/source "$MAIN" migrate cutover demo --timeout 1s';
  const env = { ...process.env, NODE: process.execPath, MAIN: demo.main, RADONDB_DATA: demo.data };
  const child = spawn('script', ['-qec', command, '/dev/null'], { env });
  child.stdin.write(`${answer}\n`);
  return await text(child.stdout).finally(() => child.stdin.destroy());
}

it('the cutover checks the source again, and the cluster then watches it', { skip }, async (t) => {
  const demo = new MigrationDemo();
  const source = new SourceServer(installation, demo.folder);
  let beatMs = 500;
  let beating: Promise<void> | undefined;
  t.after(async () => {
    beatMs = 0;
    await beating;
    await source.kill();
    await demo.close();
  });
  await source.create(NATIVE);
  await source.sql('CREATE TABLE mysql.heartbeat (id INT PRIMARY KEY, value BIGINT)');
  beating = (async () => {
    // It fails while the source is shut down.
    for (; beatMs > 0; await sleep(beatMs)) await source.sql(HEARTBEATS).catch(() => {});
  })();
  const migrate = { host: source.host, port: source.port, credentialsSecret: 'source' };
  await demo.begin(clusterOf('demo', { replicas: 1, bootstrap: { migrate } }));
  await demo.sourceSecret();
  await demo.ready();
  const isVerified = ({ migration }) => migration.verification?.equal && !migration.reason;

  await t.test('one statement-logged write ends the verification', async () => {
    await source.sql(
      'SET binlog_format = STATEMENT; INSERT INTO shop.items (id, name) VALUES (-1, UUID())',
    );
    const { migration } = await demo.blocked('BinlogNotRowFormat');
    assert.equal(migration.verification, undefined);
    assert.match((await demo.run('migrate', 'cutover', 'demo')).err, /are not verified/);
    await demo.blocked('RowsDiffer');
    await source.sql('DELETE FROM shop.items WHERE id = -1');
    assert.match(await demo.ok('migrate', 'verify', 'demo'), /all are equal/);
  });

  await t.test('so does another global binlog format', async () => {
    await source.sql('SET GLOBAL binlog_format = MIXED');
    const { migration } = await demo.blocked('BinlogNotRowFormat');
    assert.equal(migration.verification, undefined);
    await source.sql('SET GLOBAL binlog_format = ROW');
    await demo.until('a new verification', isVerified);
  });

  await t.test('another time zone blocks a requested cutover', async () => {
    await source.sql("SET GLOBAL time_zone = '+08:45', GLOBAL read_only = ON");
    await demo.patch({ migration: { cutOver: true, acceptReadOnly: true } });
    assert.match((await demo.blocked('SourceCheckFailed')).migration.message, /TimeZoneDiffers/);
    await source.sql('SET GLOBAL read_only = OFF, GLOBAL time_zone = SYSTEM');
    await demo.patch({ migration: { cutOver: false } });
    await demo.until('no block', isVerified);
  });

  await t.test('a terminal is asked about accounts that could not log in', async () => {
    await demo.secret('declared', { password: 'declared-password' });
    const spec = { clusterRef: { name: 'demo' }, passwordSecretRef: { name: 'declared' } };
    await demo.apply(MYSQL_USERS, { ...clusterOf('declared', spec), kind: 'MysqlUser' });
    await source.sql(`CREATE USER declared IDENTIFIED WITH mysql_native_password BY 'x',
      early IDENTIFIED WITH mysql_native_password BY 'x'`);
    await demo.until('a warning', ({ migration }) => /early/.test(migration.warnings?.join()));
    const declined = await inTerminal(demo, 'n');
    assert.match(declined, /'early'@'%' \(mysql_native_password\).*\[y\/N\].*Nothing was changed/s);
    assert.doesNotMatch(declined, /'declared'/);
    assert.match(await inTerminal(demo, 'y'), /the request is withdrawn/);
  });

  await t.test('heartbeats do not prevent the cutover, which names the accounts', async () => {
    await source.sql(`CREATE USER late IDENTIFIED WITH mysql_native_password BY 'x';
      INSERT INTO shop.steady VALUES (1); SET GLOBAL read_only = ON`);
    beatMs = 30;
    const { code, err } = await demo.run('migrate', 'cutover', 'demo', '--timeout', '60s');
    beatMs = 500;
    assert.equal(code, 0, err);
    assert.match(err, /'early'@'%'.*'late'@'%'/s);
    await demo.assertMigrated(source, [1]);
    await demo.eventually('the event', async () =>
      (await demo.events()).some(
        ({ reason, note }) => reason === 'AccountsNotMigrated' && note.includes("'late'@'%'"),
      ),
    );
  });

  await t.test('a writable source is reported, and one that is shut down is not', async () => {
    await demo.sourceGauges('writable 0, written 0');
    await source.sql('SET GLOBAL read_only = OFF');
    await demo.sourceInUse('SourceWritable');
    for (const command of [['status'], ['migrate', 'status']])
      assert.match(await demo.ok(...command, 'demo'), /SourceInUse: .* is writable again/);
    await demo.sourceGauges('writable 1, written 0');
    await source.kill();
    await demo.sourceInUse(undefined);
    await demo.sourceGauges('written 0');
  });

  await t.test("an administrator's write is reported until the field is removed", async () => {
    await source.start(NATIVE, '--read-only');
    await query(await demo.login(), 'INSERT INTO shop.steady VALUES (2)');
    await demo.sourceGauges('writable 0, written 0');
    await source.sql('INSERT INTO shop.steady VALUES (3)');
    await demo.sourceInUse('SourceWritten');
    await source.sql('ALTER USER migrator ACCOUNT LOCK');
    await source.kill();
    await source.start(NATIVE, '--read-only');
    const isBlind = ({ reason }) => reason === 'SourceUnreadable';
    await demo.until('a refused login', ({ conditions }) => conditions.some(isBlind));
    await demo.patch({ bootstrap: null, migration: null });
    await demo.sourceInUse(undefined);
    await demo.sourceGauges('');
  });
});

it('one change enables native passwords and asks for the cutover', { skip }, async (t) => {
  const demo = new MigrationDemo();
  const source = new SourceServer(installation, demo.folder);
  t.after(async () => {
    await source.kill();
    await demo.close();
  });
  await source.create(NATIVE);
  await source.sql("CREATE USER legacy IDENTIFIED WITH mysql_native_password BY 'x'");
  const migrate = { host: source.host, port: source.port, credentialsSecret: 'source' };
  const spec = { replicas: 1, mysql: { version: '8.4' }, bootstrap: { migrate } };
  await demo.begin(clusterOf('demo', spec));
  await demo.sourceSecret();
  await demo.ready();
  await source.sql('SET GLOBAL super_read_only = ON');
  const config = { mysql_native_password: 'ON' };
  await demo.patch({ mysql: { config }, migration: { cutOver: true } });
  await demo.until('a primary', (it) => it.migration.phase === 'Completed' && it.primary);
  const login = { ...(await demo.login()), user: 'legacy', password: 'x', database: undefined };
  await query(login, 'DO 1');
});
