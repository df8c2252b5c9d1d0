/** MD5(), SHA() and SHA1() on real servers, in every order in which one can lack them. */
import assert from 'node:assert/strict';
import { cp, mkdir, readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { restorePointOf } from '@radondb/api';
import { readPlan, withRestoredData } from '@radondb/backup/restore';
import { checkSource } from '@radondb/migration/check';
import { Sessions } from '@radondb/mysql/client';
import { compareServers } from '@radondb/mysql/rows';
import { precheck } from '../../../agent/src/features/upgrade-check/precheck.ts';
import { copySource } from '../../../lib/migration/src/load/copy-source.ts';
import { openBackedUpServer } from '../../support/backup/backed-up-server.ts';
import { LIKE_A_MEMBER, startBareServer } from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import {
  DEADLINE_MS,
  eventually,
  NEVER,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';

const [older, newer] = [await serverOfSeries('8.4'), await serverOfSeries('9.7')];
const USE = { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER };
const INSTALL = "INSTALL COMPONENT 'file://component_classic_hashing'";
const OF_A = '0cc175b9c0f1b6a831c399e269772661';
const TABLE = [
  'CREATE TABLE shop.t (i INT PRIMARY KEY, c CHAR(1))',
  "INSERT shop.t VALUES (1, 'a')",
];
const VIEW = 'CREATE VIEW shop.v AS SELECT MD5(c) AS h FROM shop.t';
const OWN = "CREATE FUNCTION md5(c TEXT) RETURNS TEXT DETERMINISTIC RETURN 'own'";
const STANDBY = { self: 'west', active: 'east' };

const value = async ({ server }, query: string) =>
  Object.values((await server.sql.rows('test', query))[0])[0];
const hashes = (member) => value(member, "SELECT MD5('a')").then(Boolean, () => false);
const write = ({ server }, ...statements: string[]) =>
  server.sql.write(USE, async (session) => {
    for (const statement of statements) await session.execute(statement);
  });

async function restart({ server, config }, settings: object) {
  await server.stop(60_000);
  Object.assign(config, settings);
  await server.start(NEVER);
}

async function open(t, installation = newer.installation) {
  const sandbox = await openMysqldSandbox(installation);
  t.after(() => sandbox.close());
  return sandbox;
}

describe('a member', { skip: newer.skip }, () => {
  it('follows the setting at each start, without a GTID, and stays read-only', async (t) => {
    const member = await (await open(t)).running('a');
    for (const [settings, expected] of [
      [{ classicHashing: true }, true],
      [{ classicHashing: true }, true],
      [{ classicHashing: false }, false],
      [{ sites: STANDBY }, true],
      [{ sites: { ...STANDBY, active: 'west' } }, false],
    ] as const) {
      await restart(member, settings);
      assert.equal(await hashes(member), expected, JSON.stringify(settings));
      const { executed, superReadOnly } = await member.server.sql.content();
      assert.deepEqual([String(executed), superReadOnly], ['', true]);
    }
  });

  it('starts without the library, whether or not its data had the component', async (t) => {
    const sandbox = await open(t);
    const member = await sandbox.running('a');
    const { mysqld } = member.config;
    const [full, reduced] = [
      await value(member, 'SELECT @@plugin_dir'),
      join(sandbox.directory, 'p'),
    ];
    await mkdir(reduced);
    for (const name of await readdir(full))
      if (!name.includes('classic_hashing')) await symlink(join(full, name), join(reduced, name));
    const lacking = { ...mysqld, serverArgs: [...mysqld.serverArgs, `--plugin-dir=${reduced}`] };
    for (const [image, classicHashing, expected] of [
      [lacking, true, false],
      [mysqld, true, true],
      [lacking, true, false],
      [lacking, false, false],
      [mysqld, false, false],
    ]) {
      await restart(member, { mysqld: image, classicHashing });
      assert.equal(await hashes(member), expected);
      assert.equal((await member.server.sql.content()).superReadOnly, true);
    }
  });

  it('loads the component for a view, as a replica and while it is promoted', async (t) => {
    const [primary, replica] = await (await open(t)).cluster(['a', 'b']);
    const { sql } = replica.server;
    const follow = () => sql.follow(primary.source, { acknowledge: true });
    await primary.server.sql.execute('test', INSTALL);
    await write(primary, ...TABLE);
    for (const [isPromoted, ...statements] of [
      [false, VIEW],
      [true, 'USE shop', 'ALTER VIEW v AS SELECT MD5(c) AS h, SHA(c) FROM t'],
      [false, 'USE shop', 'CREATE OR REPLACE VIEW v AS SELECT md5(`c` AS `c`) AS h FROM t'],
    ]) {
      assert.equal(await hashes(replica), false);
      await write(primary, ...statements, 'UPDATE shop.t SET i = i + 1');
      await eventually('the applier stops', async () => (await sql.observe()).applierError);
      const { executed } = await primary.server.sql.content();
      if (isPromoted) assert.ok(await sql.waitExecuted(executed, USE));
      else await follow();
      await eventually('it has caught up', async () => {
        return String((await sql.content()).executed) === String(executed);
      });
      const definition =
        'SELECT VIEW_DEFINITION FROM information_schema.VIEWS WHERE TABLE_NAME = "v"';
      assert.equal(await value(replica, definition), await value(primary, definition));
      assert.equal(await value(replica, 'SELECT h FROM shop.v'), OF_A);
      assert.equal((await sql.content()).superReadOnly, true);
      await restart(replica, {});
      await follow();
    }
  });

  it('follows its own setting after a clone', async (t) => {
    const sandbox = await open(t);
    const [donor] = await sandbox.cluster(['a']);
    for (const classicHashing of [true, false]) {
      if (!classicHashing) await donor.server.sql.execute('test', INSTALL);
      const member = await sandbox.member(String(classicHashing));
      Object.assign(member.config, { classicHashing });
      await member.server.clone(donor.source, { signal: NEVER, beforeSwap: async () => {} });
      await member.server.start(NEVER);
      assert.equal(await hashes(member), classicHashing);
      const gtids = 'SELECT @@gtid_executed';
      assert.equal(await value(member, gtids), await value(donor, gtids));
    }
  });
});

describe('a replay', { skip: newer.skip }, () => {
  const READ = `SELECT h, VIEW_DEFINITION FROM shop.v, information_schema.VIEWS WHERE TABLE_NAME = 'v'`;
  const local = ['SET sql_log_bin = 0', INSTALL, 'SET sql_log_bin = 1'];
  for (const [name, before, after] of [
    ['a view after a backup without the component', [], [...local, VIEW]],
    ['a view of a stored function in the backup', [OWN], [VIEW]],
    ['a view of a later stored function', [], [OWN, VIEW]],
    ['DROP FUNCTION md5', [], ['DROP FUNCTION IF EXISTS md5', OWN, VIEW]],
    ['the component after a stored function', [OWN], ['DROP FUNCTION md5', ...local, VIEW]],
    ['the component beside a stored function', [], [...local, VIEW, OWN.replace('md5', 'sha')]],
  ] as const)
    it(`is exact for ${name}`, async (t) => {
      const source = await openBackedUpServer(newer.installation);
      t.after(() => source.sandbox.close());
      await source.write('USE shop', ...TABLE, ...before);
      await source.backUp('first');
      await source.write('USE shop', ...after);
      await source.archive();
      const plan = await readPlan(source.store, source.timeline, restorePointOf({}));
      const folder = join(await source.folder(), 'data');
      const options = { place: source.place, folder, signal: NEVER, report: () => {} };
      assert.deepEqual(
        await withRestoredData(source.store, plan, options, ({ session }) => session.rows(READ)),
        await source.session((session) => session.rows(READ)),
      );
    });
});

describe('a schema of MySQL 8.4', { skip: older.skip || newer.skip }, () => {
  const STRINGS = [
    VIEW,
    'CREATE VIEW shop.w AS SELECT SHA1(CONCAT(i, c)) AS a, MD5(CAST(i AS CHAR)) AS b FROM shop.t',
    'CREATE FUNCTION shop.f(s TEXT) RETURNS TEXT DETERMINISTIC RETURN MD5(s)',
    'CREATE TRIGGER shop.g BEFORE INSERT ON shop.t FOR EACH ROW SET NEW.c = LEFT(SHA(NEW.c), 1)',
  ];
  const REFUSED = [
    'CREATE TABLE shop.bad (c CHAR(1) PRIMARY KEY, h CHAR(32) AS (MD5(c)))',
    'CREATE VIEW shop.bad_v AS SELECT MD5(i) FROM shop.t',
    'CREATE FUNCTION shop.bad_f(n INT) RETURNS TEXT DETERMINISTIC RETURN MD5(n)',
    'CREATE TRIGGER shop.bad_g BEFORE UPDATE ON shop.t FOR EACH ROW SET @h = SHA1(NEW.i)',
  ];
  const DROP = ['TABLE shop.bad', 'VIEW shop.bad_v', 'FUNCTION shop.bad_f', 'TRIGGER shop.bad_g'];

  it('is upgraded unless it has what the component cannot do', async (t) => {
    const sandbox = await open(t, older.installation);
    const [member] = await sandbox.cluster(['old']);
    await write(member, ...TABLE, ...STRINGS, ...REFUSED);
    const sessions = new Sessions({ ...member.config.listen.admin, ...sandbox.credentials.agent });
    t.after(() => sessions.close());
    const errors = async (hasComponent: boolean) =>
      (await sessions.use(USE, (it) => precheck(it, hasComponent))).flatMap((it) =>
        it.severity === 'error' ? [it.object.split('`')[3]] : [],
      );
    assert.deepEqual(await errors(true), ['bad', 'bad_v', 'bad_f', 'bad_g']);
    await write(member, ...DROP.map((it) => `DROP ${it}`));
    assert.deepEqual([await errors(true), await errors(false)], [[], ['v', 'w', 'f', 'g']]);
    await restart(member, { classicHashing: true });
    await member.server.stop(60_000);
    const upgraded = await (await open(t)).member('new');
    await cp(join(member.directory, 'mysql'), join(upgraded.directory, 'mysql'), {
      recursive: true,
    });
    await restart(upgraded, { classicHashing: true });
    assert.equal(await value(upgraded, "SELECT h FROM shop.v WHERE h = shop.f('a')"), OF_A);
    assert.equal(await value(upgraded, 'SHOW COLUMNS FROM shop.v'), 'h');
  });

  it('is migrated unless it has what the component cannot do', async (t) => {
    const source = await startBareServer(older.installation, ['--log-bin-trust-function-creators']);
    t.after(() => source.close());
    const target = await startBareServer(newer.installation, LIKE_A_MEMBER);
    t.after(() => target.close());
    await source.sql('CREATE DATABASE shop', ...TABLE, ...STRINGS, ...REFUSED);
    const logins = { source: await source.migrationAccount(), target: target.root };
    const refused = async (login, classicHashing?: boolean) => {
      const { findings } = await checkSource(login, { series: '9.7', classicHashing });
      return findings.find(({ reason }) => reason === 'SyntaxUnsupported')?.objects;
    };
    assert.deepEqual(await refused(logins.source), [
      'table shop.bad (MD5())',
      'view shop.bad_v (MD5() of a number)',
      'function shop.bad_f (MD5() of a number)',
      'trigger shop.bad_g (SHA1() of a number)',
    ]);
    await source.sql(...DROP.map((it) => `DROP ${it}`));
    assert.equal(await refused(logins.source), undefined);
    assert.equal((await refused(logins.source, false)).length, STRINGS.length);
    await target.sql(INSTALL);
    await target.follow(logins.source, (await copySource(logins, { signal: NEVER })).gtids);
    await source.sql('CREATE VIEW shop.later AS SELECT MD5(CONCAT(c,  22)) AS h FROM shop.t');
    const { verdict, differences } = await compareServers(logins, { signal: NEVER });
    assert.deepEqual([verdict, differences], ['equal', []]);

    assert.equal((await refused(target.root, false)).length, STRINGS.length + 1);
    await target.sql('USE shop', OWN);
    assert.deepEqual(await refused(target.root), ['function shop.md5 (a built-in name)']);
  });
});
