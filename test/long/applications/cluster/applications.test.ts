/** Follows docs/guides/applications.md with the real applications, on one local cluster. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { rootCertificates } from 'node:tls';
import { parse, parseAllDocuments } from 'yaml';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import { startDjango } from './applications/django.ts';
import { bind, blocks, spans, succeeded } from './applications/guide.ts';
import { flywayIn, liquibaseIn } from './applications/migration-tools.ts';
import { whyNoApplications } from './applications/programs.ts';
import { startWordPress } from './applications/wordpress.ts';

const skip = (await whyNoApplications()) || (await whyNoControlPlane());
const [MANIFEST] = blocks('Create the database', 'yaml');
const SCHEMA = [
  'CREATE TABLE step (name VARCHAR(40) PRIMARY KEY, loud VARCHAR(40))',
  // With a binary log, MySQL's defaults allow neither of these without SUPER.
  'CREATE FUNCTION shout(text VARCHAR(40)) RETURNS VARCHAR(40) RETURN UPPER(text)',
  'CREATE TRIGGER shout BEFORE INSERT ON step FOR EACH ROW SET NEW.loud = shout(NEW.name)',
];
const insert = (step: string) => `INSERT INTO step (name) VALUES ('${step}')`;

describe('the applications of the guide', { skip }, () => {
  let [demo, kubectl, wordpress] = Array.of();
  const sites = [];
  const bindings = {};
  const tools = {};

  async function connectAs(name: string) {
    const uri = await readFile(bindings[name].file('uri'), 'utf8');
    return (await connectMysql({ uri, rowsAsArray: true })).on('error', () => {});
  }

  /** Runs a statement with the Secret of an application, and returns the first column. */
  async function sqlAs(name: string, sql: string) {
    const connection = await connectAs(name);
    const [rows] = await connection.query(sql).finally(() => connection.destroy());
    return rows.map(([value]) => value);
  }

  /** Adds the guide's database and user under another name. */
  async function declare(name: string, userSpec = {}) {
    const documents = parseAllDocuments(MANIFEST.replaceAll('wordpress', name));
    const [, database, user] = documents.map((document) => document.toJS());
    Object.assign(user.spec, userSpec);
    const file = join(demo.folder, `${name}.json`);
    await writeFile(
      file,
      JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [database, user] }),
    );
    await kubectl('apply', '-f', file);
    bindings[name] = await bind(demo, name);
  }

  async function withAnotherCa(name: string, work) {
    const file = bindings[name].file('ca.crt');
    const original = await readFile(file);
    await writeFile(file, rootCertificates[0]);
    return await work().finally(() => writeFile(file, original));
  }

  async function changePrimary(event: string) {
    const { primary } = await demo.status();
    if (event === 'switchover') await demo.ok('switchover', 'demo');
    else {
      const { agentPid, mysqldPid } = (await demo.member(primary)).local;
      for (const pid of [mysqldPid, agentPid]) process.kill(pid, 'SIGKILL');
    }
    await demo.eventually(
      'another primary',
      async () => ![primary, undefined].includes((await demo.status()).primary),
    );
  }

  /** The sites write before, during and after the change, and keep every write that they confirm. */
  async function writeThrough(event: string) {
    const end = new AbortController();
    const writers = sites.map((site) => ({ site, confirmed: [] }));
    const loops = writers.map(async ({ site, confirmed }) => {
      for (let n = 1; !end.signal.aborted; n += 1) {
        if (await site.write(`${event} ${n}`)) confirmed.push(`${event} ${n}`);
        await sleep(300);
      }
    });
    const allWrite = async () => {
      const counts = writers.map(({ confirmed }) => confirmed.length);
      await demo.eventually('writes of all sites', async () =>
        writers.every(({ confirmed }, index) => confirmed.length > counts[index] + 1),
      );
    };
    try {
      await allWrite();
      await changePrimary(event);
      await allWrite();
    } finally {
      end.abort();
      await Promise.all(loops);
    }
    for (const { site, confirmed } of writers) {
      const stored = await site.read();
      assert.deepEqual(
        confirmed.filter((text) => !stored.includes(text)),
        [],
      );
    }
  }

  /** Starts a migration in each tool, and holds it back with a named lock until `resume`. */
  const startMigrations = (step: string) =>
    Promise.all(
      Object.entries(tools).map(async ([name, tool]) => {
        const latch = await connectAs(name);
        await latch.query(`DO GET_LOCK('${name}', 0)`);
        await tool.add(`DO GET_LOCK('${name}', 200);\n${insert(step)}`);
        const ended = tool.migrate();
        const states = () => sqlAs(name, 'SELECT state FROM information_schema.processlist');
        await demo.eventually(
          `${name} to wait`,
          async () => (await states()).includes('User lock'),
          120_000,
        );
        return {
          resume() {
            latch.destroy();
            return ended;
          },
        };
      }),
    );

  async function migrateTo(step: string) {
    for (const [name, tool] of Object.entries(tools)) {
      succeeded(await tool.migrate());
      assert.ok((await sqlAs(name, 'SELECT name FROM step')).includes(step));
    }
  }

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'on' });
    const file = join(demo.folder, 'wordpress.yaml');
    await writeFile(file, MANIFEST);
    await demo.ok('up', '--detach', '-f', file);
    kubectl = await kubectlOf(demo);
  });
  after(async () => {
    await Promise.all(sites.map((site) => site.stop()));
    await demo?.close();
  });

  it('WordPress installs from one file that has no password', async () => {
    assert.doesNotMatch(MANIFEST, /password|secret/i);
    bindings.wordpress = await bind(demo, 'wordpress');
    wordpress = await startWordPress(bindings.wordpress);
    sites.push(wordpress);
    await wordpress.install();
    await wordpress.logIn();
    assert.ok(await wordpress.write('Grüße 🐬'));
    assert.match(await wordpress.page('/'), /Grüße 🐬/);
    const refused = await withAnotherCa('wordpress', () => wordpress.page('/'));
    assert.match(refused, /Error establishing a database connection/);
  });

  it('Django migrates, and runs a test with time zones in its test database', async () => {
    const grants = [{ schema: 'django', privileges: ['ALL'] }, parse(spans('Django').at(-1))];
    await declare('django', { grants });
    const django = await startDjango(bindings.django);
    sites.push(django);
    assert.match(succeeded(await django.manage('migrate')), /Applying auth.0001_initial... OK/);
    assert.match(succeeded(await django.manage('test --noinput website')), /Ran 1 test/);
    const refused = await withAnotherCa('django', () => django.manage('migrate'));
    assert.match(refused.output, /OperationalError: \(2026, .*certificate/);
  });

  for (const [name, toolIn] of Object.entries({ flyway: flywayIn, liquibase: liquibaseIn }))
    it(`${name} creates a table, a stored function and a trigger`, async () => {
      await writeFile(join(demo.folder, 'hosts'), `127.0.0.1 localhost ${hostname()}\n`);
      await declare(name);
      const tool = toolIn(bindings[name]);
      tools[name] = tool;
      for (const sql of [...SCHEMA, insert('install')]) await tool.add(sql);
      succeeded(await tool.migrate());
      assert.deepEqual(await sqlAs(name, 'SELECT loud FROM step'), ['INSTALL']);
    });

  it('each account sees only its own database', async () => {
    for (const name of Object.keys(bindings)) {
      const visible = await sqlAs(name, 'SHOW DATABASES');
      assert.deepEqual(
        visible.filter((schema) => !schema.endsWith('_schema')),
        [name],
      );
    }
  });

  it("Liquibase's history table gets a primary key", async () => {
    const key = `SELECT column_name FROM information_schema.columns
      WHERE table_name = 'DATABASECHANGELOG' AND column_key = 'PRI' ORDER BY ordinal_position`;
    assert.deepEqual(await sqlAs('liquibase', key), []);
    await tools.liquibase.add(spans('Liquibase', bindings.liquibase).at(-1));
    succeeded(await tools.liquibase.migrate());
    assert.deepEqual(await sqlAs('liquibase', key), ['ID', 'AUTHOR', 'FILENAME']);
  });

  for (const event of ['switchover', 'failover'])
    it(`the websites keep working through a ${event}`, async () => {
      assert.notEqual(sites.length, 0);
      await demo.whole();
      await writeThrough(event);
    });

  it('a running migration postpones a switchover, and the next one follows it', async () => {
    await demo.whole();
    const migrations = await startMigrations('before');
    await sleep(11_000);
    const refusal = await demo.run('switchover', 'demo');
    assert.match(
      refusal.err,
      /demo-\d refused: (on demo-\d, )?connection \d+ has been in a transaction[^(]*$/,
    );
    for (const migration of migrations) succeeded(await migration.resume());

    await changePrimary('switchover');

    for (const tool of Object.values(tools)) await tool.add(insert('switchover'));
    await migrateTo('switchover');
  });

  it('a migration that a failover interrupts can be repeated', async () => {
    await demo.whole();
    const migrations = await startMigrations('failover');

    await changePrimary('failover');

    for (const migration of migrations) {
      const { code, output } = await migration.resume();
      assert.equal(code, 1, output);
      assert.match(output, /Communications link failure|connection closed/);
    }
    assert.deepEqual(
      (await sqlAs('liquibase', 'SELECT locked + 0 FROM DATABASECHANGELOGLOCK')).map(Number),
      [1],
    );
    succeeded(await tools.liquibase.run('release-locks'));
    await migrateTo('failover');
  });

  it('WordPress gets deleted posts back from a point-in-time restore', async () => {
    await demo.whole();
    const posts = await wordpress.read();
    const time = new Date().toISOString();
    await wordpress.deleteOldest(2);
    assert.doesNotMatch(await wordpress.page('/?s=Grüße'), /Grüße 🐬/);
    const find = spans('WordPress').at(-1).split(' ').slice(1);
    const isArchived = async () => (await demo.ok(...find)).match(/\bDELETE\b/g)?.length === 2;
    await demo.eventually('both deletes in the archive', isArchived, 120_000);
    await demo.ok('restore', 'demo', '--in-place', '--to-time', time, '--yes');
    await demo.ok('restore', 'demo', '--delete-undo-copy', '--yes');

    assert.deepEqual(await wordpress.read(), posts);
    assert.match(await wordpress.page('/?rest_route=/wp/v2/comments'), /A WordPress Commenter/);
    assert.match(await wordpress.page('/?s=Grüße'), /Grüße 🐬/);
    await wordpress.logIn();
    assert.ok(await wordpress.write('After the restore'));
    const secret = await kubectl(
      'get',
      'secret',
      'wordpress-mysql',
      '-o',
      'jsonpath={.data.password}',
    );
    assert.equal(atob(secret), await readFile(bindings.wordpress.file('password'), 'utf8'));
  });
});
