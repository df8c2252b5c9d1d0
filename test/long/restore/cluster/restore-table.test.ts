/** `restore --table`, `--database` and `--into` on a local cluster with encrypted backups. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import {
  MYSQL_CLUSTERS,
  MYSQL_USERS,
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  SECRETS,
  SERVICES,
} from '@radondb/kube/resources';
import { clusterNames, dataFolderLayout } from '@radondb/local-runtime';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { withAccess } from '../../../../cli/src/kube/with-access.ts';
import { readLogin } from '../../../../cli/src/login.ts';
import { connectToPrimary } from '../../../../cli/src/transfer/connection.ts';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { firstCommand, paste } from '../../../support/cluster/printed-command.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane } from '../../../support/kube/find.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const ORDERS = 'shop.`or.d``ers é`';
const SCHEMA = `
  CREATE DATABASE shop COLLATE utf8mb4_bin; USE shop;
  CREATE TABLE customers (id INT PRIMARY KEY);
  CREATE TABLE audit (id SERIAL PRIMARY KEY);
  CREATE TABLE ${ORDERS} (
    id INT AUTO_INCREMENT PRIMARY KEY, customer INT, total INT CHECK (total >= 0), note BLOB,
    doubled INT AS (total * 2) STORED, hidden INT INVISIBLE DEFAULT 7,
    CONSTRAINT small CHECK (total < 1000),
    CONSTRAINT of_customer FOREIGN KEY (customer) REFERENCES customers (id) ON UPDATE CASCADE);
  CREATE TABLE items (id INT PRIMARY KEY, parent INT,
    FOREIGN KEY (parent) REFERENCES ${ORDERS} (id) ON DELETE CASCADE);
  CREATE TABLE log (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 3;
  CREATE TRIGGER shop.audited AFTER INSERT ON ${ORDERS} FOR EACH ROW INSERT INTO audit VALUES ();
  CREATE FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
  CREATE VIEW totals AS SELECT twice(SUM(total)) AS total FROM ${ORDERS};
  INSERT INTO customers VALUES (1), (2); INSERT INTO log VALUES (1), (2), (3);
  INSERT INTO ${ORDERS} (customer, total, note) VALUES (1, 10, X'00FF27'), (2, 20, NULL);
  INSERT INTO items VALUES (1, 1), (2, 2)`;
const COPY_OF_LOG = ['--table', 'shop.log', '--as', 'l'];
const ROWS = 'id, customer, total, HEX(note), doubled, hidden';
const STATE = `SELECT ${ROWS} FROM ${ORDERS}; SHOW CREATE TABLE ${ORDERS}; SHOW CREATE TABLE shop.items;
  SELECT COUNT(*) FROM shop.audit; SELECT * FROM shop.totals;
  SELECT TRIGGER_NAME, EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'shop'`;
const WHOLE = `${STATE}; SHOW CREATE DATABASE shop; SHOW CREATE TABLE shop.log; SELECT * FROM shop.log ORDER BY id;
  SELECT EVENT_NAME, STATUS FROM information_schema.EVENTS WHERE EVENT_SCHEMA = 'shop'`;

describe('restores of tables', { skip: 'reason' in found ? found.reason : false }, () => {
  let [demo, gtid, state, whole, recipient] = Array.of();
  const api = (work) =>
    withAccess({ env: {}, terminal: null }, { data: demo.data, requestTimeout: 20_000 }, (it) =>
      work(it.client, { ...it.call, fieldManager: 'test' }),
    );
  const named = (name) => ({ namespace: 'default', name });
  const patch = (spec) =>
    api((client, call) =>
      client.patch(MYSQL_CLUSTERS, named('demo'), { type: 'merge', value: { spec } }, call),
    );
  const names = (resource) =>
    api(async (client, call) =>
      (await client.list(resource, {}, call)).items.map((it) => it.metadata.name),
    );
  const sql = (text, ...options) => demo.sql(`SET NAMES utf8mb4; ${text}`, ...options);
  const command = (...args) => ['restore', 'demo', '--before-gtid', gtid, ...args];
  const restore = async (code, ...args) => {
    const ended = await demo.run(...command(...args));
    assert.equal(ended.code, code, ended.out + ended.err);
    return ended.out + ended.err;
  };
  const asUser = async (metadata, ...statements) => {
    const { data } = await api((client, call) =>
      client.get(SECRETS, { ...metadata, name: `${metadata.name}-mysql` }, call),
    );
    const login = await readLogin(dataFolderLayout(demo.data), 'demo', 'primary');
    const session = await connectToPrimary({
      ...login,
      user: atob(data.username),
      password: atob(data.password),
    });
    try {
      return await Array.fromAsync(statements, (it) => session.value(it));
    } finally {
      await session.end();
    }
  };
  const claimsGone = (name) =>
    demo.eventually(`the claim of ${name} to go`, async () =>
      (await names(PERSISTENT_VOLUME_CLAIMS)).every((it) => !it.includes(name)),
    );
  /** Null unless exactly one runs in this data folder. */
  const jobProcess = async () => {
    const pattern = `^${demo.data}/.* table-restore$`;
    const { stdout } = await promisify(execFile)('pgrep', ['-f', pattern]).catch((it) => it);
    const pids = stdout.split('\n').filter(Boolean).map(Number);
    return pids.length === 1 ? pids : null;
  };
  const assertTidy = async () => {
    assert.deepEqual(await names(MYSQL_CLUSTERS), ['demo']);
    assert.equal(await sql("SHOW DATABASES LIKE 'radondb-%'"), '');
    await claimsGone('scratch');
    assert.deepEqual(await clusterNames(dataFolderLayout(demo.data)), ['demo']);
  };
  /** Sends the signal once the Job exists, and resolves to the exit code. */
  const interrupted = async (signal, meanwhile = async () => {}, what = COPY_OF_LOG) => {
    const args = [demo.main, ...command(...what, '--data', demo.data)];
    const child = spawn(process.execPath, ['--conditions=@radondb/source', ...args]);
    const ended = once(child, 'exit');
    try {
      let said = '';
      child.stderr.on('data', (text) => {
        said += text;
      });
      await demo.eventually('the Job', () => /The Job \S+ runs|Following it/.test(said));
      await meanwhile(child, () => said);
    } finally {
      child.kill(signal);
    }
    return (await ended)[0];
  };

  before(async () => {
    demo = new DemoCluster();
    const identity = await generateIdentity();
    recipient = await identityToRecipient(identity);
    const encryption = { recipients: [recipient] };
    await startWithBackup(demo, {
      replicas: 2,
      initSql: { sql: 'CREATE TABLE seeded (id INT PRIMARY KEY)' },
      backup: { automatic: false, encryption },
    });
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: named('key') };
    const data = { identity: Buffer.from(identity).toString('base64') };
    const value = { spec: { backup: { encryption: { identitySecret: 'key' } } } };
    await api(async (client, call) => {
      await client.create(SECRETS, { ...secret, data }, call);
      await client.patch(MYSQL_CLUSTERS, named('demo'), { type: 'merge', value }, call);
    });
    await sql(SCHEMA);
    // It would empty the table in the scratch cluster.
    await sql(`CREATE EVENT shop.purge ON SCHEDULE EVERY 1 SECOND
      DO DELETE FROM shop.log WHERE @@server_uuid <> '${await sql('SELECT @@server_uuid')}'`);
    // The agent records the status of a new event within two seconds.
    await sql('DO SLEEP(4)');
    [state, whole] = [await sql(STATE), await sql(WHOLE)];
    await sql("CREATE TABLE shop.later (id INT PRIMARY KEY) COMMENT 'the restore point'");
    ({ gtid } = await findArchived(demo, 'the restore point'));
  });
  after(() => demo?.close());

  it('brings back a dropped table with its constraints and its trigger', async () => {
    await sql(`SET foreign_key_checks = 0; DROP TABLE ${ORDERS}`);
    assert.match(await restore(0, '--table', ORDERS), /Restored 1 table, 1 trigger and 2 rows/);
    assert.equal(await sql(STATE), state);
    await assertTidy();
  });

  it('refuses a table that exists, and restores a copy that constrains nothing', async () => {
    assert.match(await restore(1, '--table', ORDERS), /exists. Pass --as NEW/);
    const said = await restore(0, '--table', ORDERS, '--as', 'before');
    assert.match(said, /no foreign key to `shop`.`customers`/);
    assert.match(said, /`small` is restored as `small_restored`/);
    assert.equal(await sql(STATE), state);
    assert.ok(state.startsWith(await sql(`SELECT ${ROWS} FROM shop.before`)));
    assert.doesNotMatch(await sql('SHOW CREATE TABLE shop.before'), /FOREIGN KEY/);
    await assertTidy();
  });

  it('replaces a table, and the foreign keys of its children hold on every member', async () => {
    await sql(`UPDATE ${ORDERS} SET total = 0; INSERT INTO ${ORDERS} (id) VALUES (50);
      INSERT INTO shop.items VALUES (3, 50); DELETE FROM shop.audit WHERE id > 2`);
    const said = await restore(0, '--table', ORDERS, '--overwrite');
    assert.match(said, /`shop`.`items` has 1 row without a parent/);
    const expected = state.replace('AUTO_INCREMENT=3', 'AUTO_INCREMENT=51');
    assert.equal(await sql(STATE), expected);
    await demo.whole();
    assert.equal(await sql(STATE, '--replica'), expected);
    await assert.rejects(sql('INSERT INTO shop.items VALUES (4, 99)'), /ERROR 1452/);
    await sql(`DELETE FROM ${ORDERS} WHERE id = 1`);
    await demo.whole();
    for (const options of [[], ['--replica']])
      assert.equal(await sql('SELECT id FROM shop.items ORDER BY id', ...options), '2\n3');
    await assertTidy();
  });

  it('changes nothing if a child does not fit the restored table', async () => {
    await sql(`ALTER TABLE shop.customers ADD code INT UNIQUE;
      CREATE TABLE shop.cards (code INT PRIMARY KEY, FOREIGN KEY (code) REFERENCES shop.customers (code))`);
    const said = await restore(1, '--table', 'shop.customers', '--overwrite');
    assert.match(said, /No table of demo was changed.*`cards_ibfk_1` .* does not fit/s);
    assert.equal(await sql('SELECT COUNT(code) FROM shop.customers; DROP TABLE shop.cards'), '0');
    assert.match(said, /demo-scratch is kept, and another restore to the same point uses it/);
    assert.match(await restore(0, '--table', 'shop.customers', '--overwrite'), /Using the scratch/);
    await assertTidy();
  });

  it('asks in a terminal, asks again about a newer column, and keeps the replaced table', async () => {
    const answering = async (...answers) => {
      const args = command('--table', 'shop.customers', '--overwrite').join(' ');
      const env = {
        ...process.env,
        NODE: process.execPath,
        MAIN: demo.main,
        RADONDB_DATA: demo.data,
      };
      const line = `"$NODE" --conditions=@radondb/source "$MAIN" ${args}`;
      const child = spawn('script', ['-qec', line, '/dev/null'], { env });
      let [shown, asked] = ['', 1];
      for await (const chunk of child.stdout.setEncoding('utf8')) {
        shown += chunk;
        for (; asked < shown.split('[y/N]').length; asked += 1)
          child.stdin.write(`${answers.shift()}\n`);
      }
      child.stdin.destroy();
      return shown;
    };
    await sql("ALTER TABLE shop.customers ADD plan CHAR(4) DEFAULT 'gold'");
    assert.match(
      await answering('n'),
      /`items` is not restored.*Take `shop`.`customers` back.*Nothing was changed/s,
    );
    await assertTidy();
    assert.match(await answering('y', 'n'), /removes column plan.*anyway.*Nothing was changed/s);
    const [, kept] = /DROP TABLE (\S+)/.exec(await answering('y', 'y'));
    assert.equal(await sql(`SELECT DISTINCT plan FROM ${kept}; DROP TABLE ${kept}`), 'gold');
    await assertTidy();
  });

  it('refuses if a Service would send clients to the scratch cluster', async (t) => {
    const spec = { selector: { 'app.kubernetes.io/name': 'mysql' }, ports: [{ port: 3306 }] };
    const service = { apiVersion: 'v1', kind: 'Service', metadata: named('any'), spec };
    await api((client, call) => client.create(SERVICES, service, call));
    t.after(() => api((client, call) => client.delete(SERVICES, named('any'), call)));
    assert.match(await restore(1, '--table', 'shop.log', '--as', 'l'), /Service any would send/);
  });

  it('dumps and restores what an administrator has hidden from the application', async () => {
    const spec = { clusterRef: { name: 'demo' }, administrator: true };
    const user = { apiVersion: 'radondb.com/v1', kind: 'MysqlUser', metadata: named('dba'), spec };
    await api((client, call) => client.create(MYSQL_USERS, user, call));
    const asDba = (...statements) => asUser(named('dba'), ...statements);
    await demo.eventually('the administrator', () =>
      asDba('CREATE DATABASE payroll').catch(() => false),
    );
    await asDba(
      "CREATE TABLE payroll.pay (id INT PRIMARY KEY, state ENUM('paid?')) SELECT 7 AS id",
      'CREATE TRIGGER payroll.guard BEFORE INSERT ON payroll.pay FOR EACH ROW DO 1',
      'CREATE PROCEDURE payroll.run() DO 1',
      'REVOKE ALL ON payroll.* FROM app',
      'TRUNCATE payroll.pay',
    );
    const point = ['--before-gtid', (await findArchived(demo, 'TRUNCATE payroll')).gtid];
    const out = await demo.ok(
      'restore',
      'demo',
      '--table',
      'payroll.pay',
      '--overwrite',
      '--drop-replaced',
      ...point,
    );
    assert.match(out, /Restored 1 table, 1 trigger and 1 row/);
    const dumped = await demo.ok('dump', 'demo');
    assert.match(dumped, /INSERT INTO `pay`.*PROCEDURE `run`.*TRIGGER `guard`/s);
    assert.doesNotMatch(dumped, /~pay/);
    await asDba('ALTER USER app ACCOUNT LOCK');
    assert.equal(await demo.ok('dump', 'demo'), dumped);
    await asDba(
      'ALTER USER app ACCOUNT UNLOCK',
      'GRANT ALL ON payroll.* TO app',
      'DROP DATABASE payroll',
    );
    await assertTidy();
  });

  it('cleans up after Ctrl-C, and lets only one restore run at a time', async () => {
    const code = await interrupted('SIGINT', async (child) => {
      child.kill('SIGSTOP');
      const [pid] = await demo.eventually('the process of the Job', jobProcess);
      process.kill(pid, 'SIGSTOP');
      const second = await demo.run(...command('--table', 'shop.log', '--as', 'other'));
      for (const it of [child.pid, pid]) process.kill(it, 'SIGCONT');
      assert.match(second.err, /Another restore of tables is running: `shop`.`log`/);
    });
    assert.equal(code, 130);
    assert.equal(await sql("SHOW TABLES FROM shop LIKE 'l'"), '');
    await assertTidy();
  });

  it('finishes without its command and its first pod, and then only shows its result', async () => {
    const overwrite = ['--table', 'shop.log', '--overwrite', '--drop-replaced'];
    await sql('DELETE FROM shop.log');
    await interrupted('SIGHUP', undefined, overwrite);
    await interrupted('SIGKILL', undefined, overwrite);
    const [pid] = await demo.eventually('the process of the Job', jobProcess);
    process.kill(pid, 'SIGKILL');
    await claimsGone('scratch');
    await sql('INSERT INTO shop.log VALUES (4)');
    assert.match(
      await restore(0, ...overwrite),
      /already ended.*Replaced|Replaced.*already ended/s,
    );
    assert.equal(await sql('SELECT COUNT(*) FROM shop.log'), '4');
    await assertTidy();
  });

  it('is stopped by Ctrl-C although spec.readOnly was set meanwhile', async () => {
    let said = () => '';
    const code = await interrupted('SIGINT', async (_child, output) => {
      said = output;
      await patch({ readOnly: true });
      await demo.eventually('read_only', async () => (await sql('SELECT @@read_only')) === '1');
    });
    assert.equal(code, 130);
    assert.match(said(), /stopped by deleting its scratch cluster/);
    await patch({ readOnly: false });
    await demo.eventually('writes', async () => (await sql('SELECT @@read_only')) === '0');
    await claimsGone('scratch');
    assert.equal(await sql("SHOW TABLES FROM shop LIKE 'l'"), '');
    assert.match(await restore(0, ...COPY_OF_LOG), /Restored 1 table/);
    await sql('DROP TABLE shop.l');
    await assertTidy();
  });

  it('does the work itself if its Job never begins to copy', async () => {
    const what = ['--table', 'shop.log', '--as', 'taken'];
    const code = await interrupted(
      'SIGKILL',
      async (child, said) => {
        const [pid] = await demo.eventually('the process of the Job', jobProcess);
        process.kill(pid, 'SIGSTOP');
        await demo.eventually('the end', () => child.exitCode !== null, 400_000);
        assert.match(said(), /has not begun to copy, so this command does the work/);
      },
      what,
    );
    assert.equal(code, 0);
    assert.equal(await sql('SELECT COUNT(*) FROM shop.taken; DROP TABLE shop.taken'), '3');
    await assertTidy();
  });

  it('cleans up after a killed run, and names a table that did not exist yet', async () => {
    // What a command of 0.4.0 leaves if it is killed just after its RENAME TABLE.
    const old = '`radondb-restore-old`';
    await sql(`CREATE DATABASE \`radondb-restore-new\`; CREATE DATABASE ${old}; USE ${old};
      CREATE TABLE \`radondb-restore-origin\` (name VARCHAR(64) PRIMARY KEY) SELECT 'shop' AS name;
      RENAME TABLE shop.customers TO customers; CREATE TABLE shop.customers LIKE customers`);
    const said = await restore(4, '--table', 'shop.later', '--as', 'l');
    assert.match(said, /`shop`.`customers` is kept as/);
    assert.match(said, /It expires 24h after its last use/);
    assert.match(said, /`shop`.`later` did not exist at that point \(there were: audit, /);
    assert.match(await sql(`SHOW CREATE TABLE ${ORDERS}`), /REFERENCES `customers`/);
    // Another point needs another scratch cluster, and the end of the archive has moved.
    const { err } = await demo.run('restore', 'demo', '--table', 'shop.latter');
    assert.match(err, /No restore point is given/);
    const [, time] =
      /Deleted the scratch.*with --to-time (\S+) uses it/s.exec(err) ?? assert.fail(err);
    const again = await demo.run(
      'restore',
      'demo',
      '--table',
      'shop.later',
      '--as',
      'l',
      '--to-time',
      time,
    );
    assert.match(again.err, /Using the scratch/);
    await assertTidy();
  });

  it('prints commands that keep, release and delete the scratch cluster', async () => {
    const follow = async (text) => {
      const PATH = dirname((await findControlPlane()).kubectl.file);
      const { code, err } = await paste(firstCommand(text), demo.folder, { PATH });
      assert.equal(code, 0, err);
    };
    const said = await restore(4, '--table', 'shop.missing');
    await follow(said.slice(said.indexOf('To keep it')));
    const kept = await restore(0, '--table', 'shop.log', '--as', 'kept');
    assert.match(kept, /demo-scratch is kept as requested/);
    const other = await demo.run('restore', 'demo', '--table', 'shop.missing', '--to-end');
    assert.match(other.err, /has been marked to be kept/);
    await follow(other.err);
    assert.match(await restore(4, '--table', 'shop.missing'), /Using the scratch.*It expires 24h/s);
    await follow(said);
    await assertTidy();
  });

  it('names the session of an earlier command that still has the lock', async () => {
    const session = await connectToPrimary(
      await readLogin(dataFolderLayout(demo.data), 'demo', 'primary'),
    );
    using _open = { [Symbol.dispose]: () => session.close() };
    await session.value("SELECT GET_LOCK('radondb restore', 0)");
    await sql(/run (KILL \d+)/.exec(await restore(1, '--table', 'shop.log', '--as', 'unused'))[1]);
    assert.equal(await sql("SELECT GET_LOCK('radondb restore', 10)"), '1');
    await assertTidy();
  });

  it('brings back a dropped database, replaces it, and copies it', async () => {
    await sql('DROP DATABASE shop');
    await restore(0, '--database', 'shop');
    assert.equal(await sql(WHOLE), whole);
    await sql('DELETE FROM shop.items; DELETE FROM shop.log; CREATE TABLE shop.new (id SERIAL)');
    assert.match(await restore(0, '--database', 'shop', '--overwrite'), /`new` did not exist/);
    assert.equal(await sql(WHOLE), whole);
    const said = await restore(0, '--database', 'shop', '--as', 'shop 2');
    assert.match(said, /The copy does not have the event `purge`/);
    const inCopy = 'USE `shop 2`; DELETE FROM `or.d``ers é` WHERE id = 1; SELECT id FROM items';
    assert.equal(await sql(`${inCopy}; SELECT * FROM totals`), '2\n40');
    assert.equal(await sql(WHOLE), whole);
    await assertTidy();
  });

  it('refuses a read-only cluster or database before it reads the backup', async () => {
    await sql('ALTER DATABASE shop READ ONLY = 1');
    const refusal = await restore(1, '--database', 'shop', '--overwrite');
    await sql(/`shop` is read-only. Run: (.*)/.exec(refusal)[1]);
    await restore(0, '--database', 'shop', '--overwrite', '--dry-run');
    await patch({ readOnly: true });
    assert.match(await restore(1, '--database', 'shop', '--overwrite'), /has spec.readOnly/);
    await patch({ readOnly: false });
    await assertTidy();
  });

  it('keeps the programs of a tenant, and stages within the database for consumers', async () => {
    const sharedSchemas = [{ namespace: 'team', schemas: ['shared'] }];
    await patch({
      binlog: { endpoint: true },
      accounts: { namespaces: { from: 'All' }, sharedSchemas },
    });
    const metadata = { namespace: 'team', name: 'tenant' };
    const spec = { clusterRef: named('demo'), grants: [{ schema: 'shared', privileges: ['ALL'] }] };
    await api(async (client, call) => {
      await client.create(
        NAMESPACES,
        { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } },
        call,
      );
      await client.create(
        MYSQL_USERS,
        { apiVersion: 'radondb.com/v1', kind: 'MysqlUser', metadata, spec },
        call,
      );
    });
    const asTenant = (...statements) => asUser(metadata, ...statements);
    await demo.eventually('the tenant', () =>
      asTenant('CREATE DATABASE shared').catch(() => false),
    );
    await asTenant(
      'CREATE TABLE shared.t (id INT PRIMARY KEY) SELECT 7 AS id',
      'CREATE VIEW shared.v AS SELECT id FROM shared.t',
      'CREATE PROCEDURE shared.peek() SELECT * FROM shop.items',
      'DROP DATABASE shared',
    );
    const drop = await findArchived(demo, 'DROP DATABASE shared');
    const { code, err } = await demo.run(
      'restore',
      'demo',
      '--database',
      'shared',
      '--before-gtid',
      drop.gtid,
    );
    assert.equal(code, 0, err);
    assert.match(err, /`shared`.`radondb~new~t`/);
    assert.deepEqual(await asTenant('SELECT * FROM shared.v'), ['7']);
    await assert.rejects(asTenant('CALL shared.peek()'), { errno: 1142 });
    await assertTidy();
  });

  it('restores into a name twice, and never uploads plain text', async () => {
    const remove = async (name) => {
      await api(async (client, call) => {
        await client.delete(MYSQL_CLUSTERS, named(name), call);
        await client.delete(PERSISTENT_VOLUME_CLAIMS, named(`data-${name}-0`), call);
      });
      await claimsGone(`${name}-0`);
    };
    const backupOf = async (name) =>
      (await api((client, call) => client.get(MYSQL_CLUSTERS, named(name), call))).spec.backup;
    const into = ['--into', 'rescue', '--replicas', '1'];
    await restore(0, ...into);
    await demo.ok('backup', 'create', 'rescue', '--no-verify');
    await remove('rescue');
    assert.match(await restore(0, ...into, '--no-backup'), /earlier cluster named rescue/);
    assert.equal(await backupOf('rescue'), undefined);
    await remove('rescue');
    await remove('demo');
    assert.match(await restore(1, ...into), /Pass --identity-secret/);
    await restore(0, ...into, '--identity-secret', 'key');
    assert.deepEqual((await backupOf('rescue')).encryption.recipients, [recipient]);
    const stored = await readdir(join(demo.data, 'backups'), { recursive: true });
    assert.deepEqual(
      stored.filter((it) => it.endsWith('.tar.zst') || it.includes('scratch')),
      [],
    );
  });
});
