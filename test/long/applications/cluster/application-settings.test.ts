/** Grants and settings that applications ask for. The tests share a cluster and run in order. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { finish } from '../../../support/mysql/single-server.ts';
import { blocks } from './applications/guide.ts';

const found = await findRealMysqld();
const PORTAL = { user: 'portal', password: 'A-password-1', database: 'portal' };
const config = {
  collation_server: 'utf8mb4_bin',
  init_connect: "SET sql_mode = 'NO_ENGINE_SUBSTITUTION'",
  event_scheduler: 'ON',
  disabled_storage_engines: 'MyISAM,MRG_MYISAM,ARCHIVE,CSV',
};

describe('what applications ask for', { skip: 'reason' in found && found.reason }, () => {
  let demo: DemoCluster;
  let objects: ReturnType<typeof declaredObjects>;
  async function run(sql: string): Promise<string> {
    const session = await mysql.createConnection({ ...(await demo.login()), ...PORTAL });
    return String(
      (await session.query({ sql, rowsAsArray: true }).finally(() => session.destroy()))[0],
    );
  }

  before(async () => {
    demo = new DemoCluster();
    const file = join(demo.folder, 'cluster.yaml');
    const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
    const version = found.installation.version.slice(0, 3);
    await writeFile(file, JSON.stringify({ ...head, spec: { mysql: { version, config } } }));
    await demo.ok('up', '--detach', '-f', file, '--timeout', '200s');
    objects = declaredObjects(demo);
    await objects.database('portal');
    const grants = [
      { schema: 'mysql', table: 'time_zone_name', privileges: ['SELECT'] },
      { schema: 'portal', privileges: ['ALL'] },
    ];
    await objects.user('portal', PORTAL.password, { grants });
  });
  after(() => demo?.close());

  it('has the settings and the grant in effect', async () => {
    assert.equal(
      await run('SELECT @@sql_mode, @@event_scheduler, @@collation_database'),
      'NO_ENGINE_SUBSTITUTION,ON,utf8mb4_bin',
    );
    assert.equal(await run('SELECT COUNT(*) > 0 FROM mysql.time_zone_name'), '1');
    await assert.rejects(run('TABLE mysql.user'), { errno: 1142 });
    assert.equal((await objects.database('old', { characterSet: 'latin1' })).status, 'True');
  });

  it('lets an account dump its imported function', async () => {
    const file = join(demo.folder, 'dump.sql');
    await writeFile(
      file,
      'CREATE DEFINER=`portal`@`%` FUNCTION f(x INT) RETURNS INT DETERMINISTIC RETURN x;',
    );
    assert.match(await demo.ok('import', 'demo', file, '--database', 'portal'), /Kept definers/);
    const { host, port } = await demo.login();
    const { mysqldump, version } = found.installation;
    const args = [
      ...[
        '--no-defaults',
        `-h${host}`,
        `-P${port}`,
        '-uportal',
        '--set-gtid-purged=OFF',
        '--no-tablespaces',
      ],
      ...(version.startsWith('9') ? ['--skip-masking-policies'] : []),
      ...['--single-transaction', '--routines', 'portal'],
    ];
    const env = { ...process.env, MYSQL_PWD: PORTAL.password };
    const { code, out, err } = await finish(
      spawn(mysqldump.file, [...mysqldump.args, ...args], { env }),
      '',
    );
    assert.deepEqual([code, err], [0, '']);
    assert.match(out, /RETURN x/);
  });

  it("keeps the rows of a MEMORY table with the guide's steps", async () => {
    await run('CREATE TABLE words (id INT PRIMARY KEY) ENGINE=MEMORY');
    await run('INSERT INTO words VALUES (7)');
    await run(
      `CREATE TABLE zero (id INT PRIMARY KEY, at TIMESTAMP NOT NULL DEFAULT 0, day DATE) ENGINE=MEMORY`,
    );
    await run("INSERT INTO zero (id, day) VALUES (1, '2020-00-00')");
    // Unlike the installer, this session has the default SQL mode.
    const session = await mysql.createConnection({ ...(await demo.login()), ...PORTAL });
    await session.query('SET sql_mode = DEFAULT');
    const [sql] = blocks('Installers that require MEMORY tables', 'sql');
    for (const [it] of (await session.query({ sql, rowsAsArray: true }))[0])
      await session.query(it);
    session.destroy();
    await objects.patch(MYSQL_CLUSTERS, 'demo', {
      spec: { mysql: { config: { disabled_storage_engines: null } } },
    });
    const first = await demo.primary();
    await demo.eventually(
      'the last restart',
      async () => {
        const { state, local } = await demo.member(first.name);
        return state === 'following' && local.mysqldPid !== first.local.mysqldPid;
      },
      { retry: true, withinMs: 180_000 },
    );
    await demo.whole();
    process.kill((await demo.primary()).local.mysqldPid, 'SIGKILL');
    await demo.eventually('a write', () => run('REPLACE INTO words VALUES (8)'), { retry: true });
    assert.equal(await run('TABLE words'), '7,8');
    assert.equal(await run('SELECT CONCAT(at, day) FROM zero'), '0000-00-00 00:00:002020-00-00');
    await demo.whole();
  });

  it('ends the sessions of a renamed application account', async (t) => {
    const login = await demo.login();
    const session = (await mysql.createConnection(login)).on('error', () => {});
    t.after(() => session.destroy());
    await objects.patch(SECRETS, 'demo-credentials', { data: { username: btoa('renamed') } });
    await demo.eventually('the end of the session', () =>
      session.query('DO 1').then(
        () => false,
        () => true,
      ),
    );
    await assert.rejects(mysql.createConnection(login), { errno: 3118 });
    (await mysql.createConnection({ ...login, user: 'renamed' })).destroy();
  });
});
