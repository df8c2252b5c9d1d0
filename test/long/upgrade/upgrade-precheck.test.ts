/** The checks of an upgrade from MySQL 8.4 to 9.7, on real servers. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { KNOWN_VARIABLES, NEW_IN_9 } from '@radondb/api/my-cnf';
import { Sessions } from '@radondb/mysql/client';
import { openTables } from '../../../agent/src/features/upgrade-check/open-tables.ts';
import { precheck } from '../../../agent/src/features/upgrade-check/precheck.ts';
import { InstalledSeries } from '../../../agent/src/ha/mysqld/installed-series.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import {
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

const [older, newer] = [await serverOfSeries('8.4'), await serverOfSeries('9.7')];

const HARMLESS = [
  'CREATE DATABASE `o``k`',
  "CREATE TABLE `o``k`.library (external INT PRIMARY KEY, md5 CHAR(32) DEFAULT 'md5(x)', h CHAR(64) AS (SHA2(external, 256)))",
  "CREATE PROCEDURE `o``k`.p() SELECT 'it''s the library', `external` /* md5(a) */ FROM `library`",
  'CREATE DATABASE kept',
];
const BROKEN = [
  'CREATE DATABASE bad',
  `CREATE TABLE bad.t (i INT PRIMARY KEY, v CHAR(32) AS (MD5(i)), d CHAR(40) DEFAULT (SHA1('x')),
    INDEX hashed ((MD5(i))), CONSTRAINT filled CHECK (SHA(i) <> ''))`,
  'CREATE VIEW bad.v AS SELECT SHA1(i) AS s FROM bad.t',
  "CREATE FUNCTION bad.f() RETURNS TEXT DETERMINISTIC RETURN CONCAT('it''s', md5 ('a'))",
  'CREATE PROCEDURE bad.p(external INT) SELECT 1',
  "CREATE PROCEDURE bad.dynamic() PREPARE s FROM 'SELECT MD5(1)'",
  'CREATE TRIGGER bad.g BEFORE INSERT ON bad.t FOR EACH ROW SET NEW.d = SHA1(NEW.i)',
  'CREATE EVENT bad.e ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM library',
  "CREATE USER legacy IDENTIFIED WITH mysql_native_password BY 'x'",
  'CREATE USER owner IDENTIFIED WITH mysql_native_password ACCOUNT LOCK',
  "SELECT MD5('a secret')",
];

describe('an upgrade from MySQL 8.4 to 9.7', { skip: older.skip || newer.skip }, () => {
  const sandboxes = [];
  let member: SandboxMember;

  async function use(server, work) {
    const sessions = new Sessions({
      ...server.config.listen.admin,
      ...sandboxes[0].credentials.agent,
    });
    const options = { what: 'test', deadlineMs: 120_000 };
    return await sessions.use(options, work).finally(() => sessions.close());
  }

  const run = (statements) =>
    use(member, async (session) => {
      for (const statement of statements) await session.rows(statement);
    });

  before(async () => {
    const myCnf = ['mysql-native-password=ON'];
    sandboxes.push(await openMysqldSandbox(older.installation, { myCnf }));
    member = await sandboxes[0].running('old');
    await run(['SET GLOBAL read_only = OFF', ...HARMLESS]);
  });

  after(() => Promise.all(sandboxes.map((it) => it.close())));

  it('finds nothing in a schema that only resembles a broken one', async () => {
    assert.deepEqual(await use(member, precheck), []);
  });

  it('lists every object that 9.7 would break', async () => {
    await run(BROKEN);
    const findings = await use(member, precheck);
    assert.deepEqual(
      findings.map(({ severity, reason, object }) => `${severity} ${reason} ${object}`),
      [
        "error NativePassword account 'legacy'@'%'",
        "warning NativePassword account 'owner'@'%'",
        'error RemovedFunction generated column `bad`.`t`.`v`',
        'error RemovedFunction default of column `bad`.`t`.`d`',
        'error RemovedFunction index `bad`.`t`.`hashed`',
        'error RemovedFunction check constraint `bad`.`filled`',
        'error RemovedFunction view `bad`.`v`',
        'warning RemovedFunction procedure `bad`.`dynamic`',
        'error RemovedFunction function `bad`.`f`',
        'error ReservedWord procedure `bad`.`p`',
        'error RemovedFunction trigger `bad`.`g`',
        'error ReservedWord event `bad`.`e`',
        'warning RemovedFunction statement SELECT `MD5` (?)',
      ],
    );
  });

  it('opens every table afterwards, and names the one that the upgrade has broken', async () => {
    await run([
      'DROP DATABASE bad',
      'CREATE TABLE kept.hashed (i INT PRIMARY KEY, h CHAR(32) AS (MD5(i)) STORED)',
      'CREATE TABLE kept.fixed LIKE kept.hashed',
      'INSERT INTO kept.fixed (i) VALUES (1)',
      'ALTER TABLE kept.fixed MODIFY h CHAR(32)',
    ]);
    await member.server.stop(60_000);
    sandboxes.push(await openMysqldSandbox(newer.installation));
    const upgraded = await sandboxes[1].member('new');
    await cp(join(member.directory, 'mysql'), join(upgraded.directory, 'mysql'), {
      recursive: true,
    });
    const series = new InstalledSeries(upgraded.config, '8.4');
    await assert.rejects(series.mustBeStartable(), /would upgrade the data irreversibly/);
    await upgraded.server.start(NEVER);
    const findings = await use(upgraded, openTables);
    assert.deepEqual(
      findings.map(({ object }) => object),
      ['table `kept`.`hashed`'],
    );
    const [{ h }] = await use(upgraded, (session) => session.rows('SELECT h FROM kept.fixed'));
    assert.equal(h, 'c4ca4238a0b923820dcc509a6f75849b');
    await series.refresh();
    assert.deepEqual([series.program, series.data], ['9.7', '9.7']);
  });

  it('admits for 8.4 exactly the settings that its mysqld knows', async () => {
    const { mysqld, serverArgs } = older.installation;
    const plugins = '--plugin-load-add=semisync_source.so;semisync_replica.so;mysql_clone.so';
    const args = ['--no-defaults', ...serverArgs, plugins, '--verbose', '--help'];
    const { stdout } = await promisify(execFile)(mysqld.file, args);
    const options = [...stdout.matchAll(/^ {2}(?:-\w, )?--([\w-]+)/gm)];
    const known = new Set(options.map(([, name]) => name.replaceAll('-', '_')));
    // innodb_numa_interleave depends on the build, not on the series.
    const lacking = [...KNOWN_VARIABLES.keys()].filter(
      (name) => !known.has(name) && name !== 'innodb_numa_interleave',
    );
    assert.deepEqual(lacking.toSorted(), [...NEW_IN_9].toSorted());
  });
});
