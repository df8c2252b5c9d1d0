/** A real cluster that the released code created: opened, upgraded and run by the current code. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomInt, randomUUID } from 'node:crypto';
import { globSync, statSync } from 'node:fs';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { takeFreePort } from '../../local-runtime/src/ports/free-port.ts';
import { connectMysql } from '../support/cluster/profile.ts';
import { DemoCluster } from '../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../support/mysql/mysqld-sandbox.ts';
import { type Login, type SteadyWriter, steadyWriter } from '../support/workloads/steady-writer.ts';
import {
  CURRENT_ROOT,
  FIFTH_RELEASE,
  FIRST_RELEASE,
  FOURTH_RELEASE,
  LAST_RELEASE,
  releasedRoot,
  SECOND_RELEASE,
  THIRD_RELEASE,
} from './released.ts';
import { CLUSTER, CORE, OURS, releasedCluster } from './released-cluster.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const DEFAULTS = `SELECT @@sql_mode, @@log_bin_trust_function_creators, @@disabled_storage_engines,
  @@innodb_native_foreign_keys, @@collation_server`;

/** The current controller adds these keys to the Secrets of the first release, and changes no others. */
const ADDED_KEYS = [
  'demo-ca/pod-revision',
  'demo-credentials/any-host',
  'demo-credentials/ca.crt',
  'demo-tls/mysql-ca.crt',
  'demo-tls/revision',
];

/** Of a release before the last one, only the stored data is tested. */
export function testClusterOf(commit) {
  describe('a cluster that the released code created', { skip }, () => upgradeCluster(commit));
}

function upgradeCluster(commit) {
  const addedKeys = commit === FIRST_RELEASE ? ADDED_KEYS : [];
  const undoesSets = ![FIRST_RELEASE, SECOND_RELEASE, THIRD_RELEASE, FOURTH_RELEASE].includes(
    commit,
  );
  let demo: DemoCluster;
  let cluster: ReturnType<typeof releasedCluster>;
  let released: string;
  let login: Login;
  let writer: SteadyWriter;
  let undone: string;
  /** What the released code had stored when it stopped. */
  let stored: Awaited<ReturnType<typeof contents>>;

  async function up() {
    await demo.ok('up', '--detach', '--timeout', '220s');
    login = JSON.parse(await demo.ok('credentials', 'demo', '--format', 'json'));
  }

  /** While this cluster is stopped, any other local cluster would take the default ports. */
  async function leaveDefaultPorts() {
    const file = join(demo.data, 'clusters/demo/state.json');
    const state = JSON.parse(await readFile(file, 'utf8'));
    const taken = new Set<number>();
    for (const endpoint of ['primary', 'replicas'])
      state.ports[endpoint] = await takeFreePort(randomInt(14_000, 17_000), taken);
    await writeFile(file, JSON.stringify(state));
  }

  const api = (method, path, body?) => cluster.api(method, path, body);
  const agents = () => cluster.agents();

  async function query(as, ...statements) {
    const { host, port, user, password, database } = { ...login, ...as };
    const connection = await connectMysql({ host, port, user, password, database });
    try {
      let rows = [];
      for (const statement of statements) [rows] = await connection.query(statement);
      return rows;
    } finally {
      await connection.end();
    }
  }

  const isReady = async (path) => (await cluster.conditionOf(path, 'Ready'))?.startsWith('True');

  async function account(name) {
    await demo.eventually(`user ${name} is Ready`, () => isReady(`${OURS}/mysqlusers/${name}`));
    const { data } = await api('GET', `${CORE}/secrets/${name}`);
    return { user: name, password: atob(data.password), database: 'orders' };
  }

  const checkAdministrator = () =>
    demo.eventually('the administrator is Ready', () => isReady(`${OURS}/mysqlusers/dba`));

  const guest = { user: 'guest', password: randomUUID(), database: undefined };

  async function checkGuest() {
    await account('guest');
    await query(guest, 'DO 1');
  }

  /** Everything that a user would miss. */
  async function contents() {
    const list = async (path, part) =>
      (await api('GET', path)).items.map((it) => [it.metadata.name, it.metadata.uid, it[part]]);
    const orders = await account('orders');
    const { failovers } = await demo.status();
    return {
      clusters: await list(`${OURS}/mysqlclusters`, 'spec'),
      users: await list(`${OURS}/mysqlusers`, 'spec'),
      databases: await list(`${OURS}/mysqldatabases`, 'spec'),
      secrets: (await list(`${CORE}/secrets`, 'data')).map(([name, uid, data]) => [
        name,
        uid,
        Object.fromEntries(
          Object.entries(data).filter(([key]) => !addedKeys.includes(`${name}/${key}`)),
        ),
      ]),
      login: [login.user, login.password, login.database],
      grants: await query(orders, 'SHOW GRANTS'),
      rows: await query(orders, 'SELECT * FROM orders ORDER BY id'),
      defaults: await query({}, DEFAULTS),
      bootstrap: failovers.find(({ kind }) => kind === 'bootstrap').epoch,
    };
  }

  const primary = async () => (await agents()).find(({ role }) => role === 'primary');

  async function moreWrites() {
    writer.measure();
    let written = 0;
    await demo.eventually('50 more acknowledged writes', async () => {
      written += writer.measure().written;
      return written >= 50;
    });
  }

  async function crash(agent) {
    await cluster.crash(agent);
    await moreWrites();
  }

  /** Leaves one row that is in a backup, and one that is only in the archive. */
  async function backUpAndArchive() {
    await query({}, 'CREATE TABLE kept (place TEXT)', "INSERT INTO kept VALUES ('backup')");
    await demo.ok('backup', 'create', 'demo', '--name', 'released');
    await query({}, "INSERT INTO kept VALUES ('archive')");
    const written = Date.now();
    await demo.eventually('the row is archived', async () =>
      globSync(join(demo.data, 'backups/**/*.seg')).some(
        (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs > written,
      ),
    );
  }

  /** Undoes two transactions, of which one has a conflict. @returns their GTID set */
  async function undoSetPartly() {
    const [{ gtids }] = await query(
      {},
      'CREATE TABLE prices (id INT PRIMARY KEY, price INT)',
      'INSERT INTO prices VALUES (1, 10), (2, 20)',
      'SET @earlier = @@global.gtid_executed',
      'UPDATE prices SET price = 0 WHERE id = 1',
      'UPDATE prices SET price = 0 WHERE id = 2',
      'SELECT GTID_SUBTRACT(@@global.gtid_executed, @earlier) AS gtids',
    );
    await query({}, 'UPDATE prices SET price = 25 WHERE id = 2');
    await demo.ok('undo', 'demo', '--gtid', gtids, '--table', 'app.prices', '--skip-conflicts');
    return gtids;
  }

  before(async () => {
    released = await releasedRoot(commit);
    demo = new DemoCluster(commit === FIRST_RELEASE ? {} : { RADONDB_LOCAL_BACKUPS: 'manual' });
    cluster = releasedCluster(demo);
    cluster.use(released);
    await up();
    for (const name of ['orders', 'reports']) {
      const data = { password: btoa(randomUUID()) };
      const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, data };
      await api('POST', `${CORE}/secrets`, secret);
    }
    const sample = await readFile(join(released, 'manifests/samples/account.yaml'), 'utf8');
    for (const document of parseAllDocuments(sample)) {
      const object = document.toJS();
      await api('POST', `${OURS}/${object.kind.toLowerCase()}s`, object);
    }
    await demo.eventually('the database is Ready', () => isReady(`${OURS}/mysqldatabases/orders`));
    await query(
      await account('orders'),
      'CREATE TABLE orders (id INT PRIMARY KEY, total DECIMAL(8,2), note TEXT)',
      "INSERT INTO orders VALUES (1, 9.99, 'Grüße 🐬'), (2, 0, NULL)",
    );
    await demo.eventually('user reports is Ready', () => isReady(`${OURS}/mysqlusers/reports`));
    if (commit !== FIRST_RELEASE) await backUpAndArchive();
    if (undoesSets) undone = await undoSetPartly();
    stored = await contents();
    await demo.ok('down');
    await leaveDefaultPorts();
    // The folder contains its own path, so the copy is later moved back to the same place.
    if (commit === LAST_RELEASE)
      execFileSync('cp', ['-a', '--sparse=always', demo.data, `${demo.data}.released`]);
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  it('opens with the current code, with all its contents, and can rotate its CA', async () => {
    const agent = () => readFile(join(demo.data, 'programs/agent.mjs'));
    const releasedAgent = await agent();
    cluster.use(CURRENT_ROOT);
    try {
      await up();
      assert.equal(stored.rows.length, 2);
      assert.deepEqual(await contents(), stored);
      assert.ok(!releasedAgent.equals(await agent()), 'the members run the current agent');
      await query(await account('orders'), "INSERT INTO orders VALUES (3, 1, 'new')");

      if (undoesSets) {
        const again = await demo.run('undo', 'demo', '--gtid', undone, '--table', 'app.prices');
        assert.equal(again.code, 1);
        // A record of 0.4.0 does not name the skipped rows, so they cannot be tried again.
        const partial = /already partly undone.*undo of 2 transactions was partial/s;
        assert.match(again.err, commit === FIFTH_RELEASE ? partial : /: 1 of its rows has changed/);
        const prices = await query({}, 'SELECT price FROM prices ORDER BY id');
        assert.deepEqual(prices, [{ price: 10 }, { price: 25 }]);
      }

      // The CA of the first release has no key identifiers, and is still replaced without a restart.
      const earlier = await agents();
      const bundle = () => readFile(join(demo.data, 'clusters/demo/ca.crt'), 'utf8');
      const releasedCa = (await bundle()).trim();
      await demo.ok('rotate-ca', 'demo', '--overlap', '0s', '--timeout', '90s');
      assert.ok(!(await bundle()).includes(releasedCa));
      assert.equal(await demo.sql('SELECT 1'), '1');
      assert.deepEqual(await agents(), earlier);

      if (commit === FIRST_RELEASE) return;
      await demo.ok('restore', 'demo', '--into', 'copy', '--replicas', '1');
      const select = `SELECT GROUP_CONCAT(place ORDER BY place) FROM ${login.database}.kept`;
      assert.match(await demo.ok('mysql', 'copy', '--', '-Ne', select), /archive,backup/);
    } finally {
      await demo.ok('down');
    }
  });

  if (commit !== LAST_RELEASE) return;

  it('restarts no database when the operator is upgraded', async () => {
    await rm(demo.data, { recursive: true });
    await rename(`${demo.data}.released`, demo.data);
    cluster.use(released);
    await up();
    writer = await steadyWriter(login);
    const earlier = await agents();

    await cluster.upgradeOperator();

    // These changes prove that the current controller has reconciled with the released agents.
    await cluster.change({ mysql: { config: { max_connections: 201 } } });
    const user = `${OURS}/mysqlusers/orders`;
    await api('PATCH', user, { spec: { limits: { maxUserConnections: 99 } } });
    const limits = 'SELECT @@max_connections AS server, @@max_user_connections AS account';
    const orders = await account('orders');
    await demo.eventually('both changes are applied', async () => {
      const [{ server, account }] = await query(orders, limits);
      return server === 201 && account === 99 && (await isReady(CLUSTER));
    });
    const { conditions } = (await api('GET', CLUSTER)).status;
    assert.equal(conditions.find(({ type }) => type === 'PendingRestart').status, 'False');
    await moreWrites();
    assert.deepEqual(await agents(), earlier);
  });

  it('keeps MD5() while a member runs a released agent', async () => {
    const rows = await query({}, "SELECT MD5('') AS digest");
    assert.deepEqual(rows, [{ digest: 'd41d8cd98f00b204e9800998ecf8427e' }]);
  });

  it('accepts an administrator while the primary runs a released agent', async () => {
    const spec = { clusterRef: { name: 'demo' }, administrator: true };
    await api('POST', `${OURS}/mysqlusers`, {
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlUser',
      metadata: { name: 'dba' },
      spec,
    });
    await checkAdministrator();
  });

  it('accepts an account that is to expire while the primary runs a released agent', async () => {
    const metadata = { name: 'guest' };
    const data = { password: btoa(guest.password) };
    await api('POST', `${CORE}/secrets`, { apiVersion: 'v1', kind: 'Secret', metadata, data });
    await api('POST', `${OURS}/mysqlusers`, {
      ...{ apiVersion: 'radondb.com/v1', kind: 'MysqlUser', metadata },
      spec: { clusterRef: { name: 'demo' }, passwordSecretRef: metadata },
    });
    await checkGuest();
    await api('PATCH', `${OURS}/mysqlusers/guest`, {
      spec: { expiresAt: '2100-01-01T00:00:00Z' },
    });
    await checkGuest();
  });

  it('switches over from a released agent to a current one', async () => {
    await cluster.installAgent();
    const replica = (await agents()).find(({ role }) => role === 'replica');
    await crash(replica);
    await demo.eventually('the cluster is Ready', () => isReady(`${OURS}/mysqlclusters/demo`));
    assert.equal((await primary()).version, 'released');
    await demo.ok('switchover', 'demo', '--to', replica.member);
    await moreWrites();
    assert.equal((await primary()).version, 'current');
  });

  it('accepts an administrator while a replica runs a released agent', async () => {
    await api('PATCH', `${OURS}/mysqlusers/dba`, { spec: { limits: { maxUserConnections: 9 } } });
    await checkAdministrator();
  });

  it('accepts that account while a replica runs a released agent', async () => {
    await api('PATCH', `${OURS}/mysqlusers/guest`, {
      spec: { expiresAt: '2101-01-01T00:00:00Z' },
    });
    await checkGuest();
    await api('PATCH', `${OURS}/mysqlusers/guest`, { spec: { expiresAt: null } });
    await checkGuest();
  });

  it('fails over from a current agent to a released one', async () => {
    await crash(await primary());
    assert.equal((await primary()).version, 'released');
  });

  it('fails over from a released agent with one voter of each version left', async () => {
    await crash(await primary());
    const versions = (await agents()).map(({ version }) => version);
    assert.deepEqual(versions.toSorted(), ['current', 'current', 'released']);
  });

  it('has every acknowledged row on every member', () => cluster.assertNothingLost(writer));
}
