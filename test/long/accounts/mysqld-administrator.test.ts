/** What an administrator can and cannot do. Set RADONDB_MYSQLD to run it on another series. */

import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import {
  ACCOUNT_PRIVILEGES,
  ADMINISTRATOR,
  FORBIDDEN_PRIVILEGES,
  SCHEMA_PRIVILEGES,
} from '@radondb/api/v1';
import { applyStaleGrant, definerAccount, readMarkedAccounts } from '@radondb/mysql/accounts';
import type { RowDataPacket } from 'mysql2/promise';
import { applierAccount } from '../../../agent/src/features/undo/applier-account.ts';
import { ensureApplicationAccount } from '../../../agent/src/ha/mysqld/accounts/application-account.ts';
import { ensureBackupAccount } from '../../../agent/src/ha/mysqld/accounts/backup-account.ts';
import { inspectAccounts } from '../../../agent/src/ha/mysqld/accounts/shadow-accounts.ts';
import {
  dropLinkAccount,
  ensureLinkAccount,
} from '../../../agent/src/ha/mysqld/accounts/site-accounts.ts';
import {
  SITE_VERIFY_USER,
  verifyAccount,
} from '../../../agent/src/ha/mysqld/accounts/verify-account.ts';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  OWNER,
  skip,
} from '../../support/mysql/accounts-on-servers.ts';
import mysql, { type Connection } from '../../support/mysql/mysql2.ts';
import {
  DEADLINE_MS,
  eventually,
  NEVER,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

const grants = [aGrant('*', [ADMINISTRATOR], [], true)];
const DBA = anAccount({
  owner: { name: 'shop/dba', uid: 'dba' },
  user: 'dba',
  password: 'pw',
  grants,
});
const USE = { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER };
const REPLICATION = 'radondb_replication';
/** The administrator, an account to which it has passed everything, and one that has it by a role. */
const USERS = ['dba', 'deputy', 'by_role'];

/** The statements that MySQL does not refuse for lack of a privilege, each with its result. */
async function notDenied(session: Connection, statements: readonly string[]): Promise<string[]> {
  const denied = [1044, 1045, 1095, 1142, 1227, 1370, 1698, 3836, 3879, 4006];
  const passed: string[] = [];
  for (const statement of statements) {
    const error = await session.query(statement).then(
      () => null,
      (it) => it,
    );
    if (!denied.includes(error?.errno))
      passed.push(`${statement}: ${error?.errno} ${error?.message}`);
  }
  return passed;
}

describe('an administrator', { skip }, () => {
  const { servers, apply, settle, query, grantsFor, usersNamed, unprotected } = accountsOnServers();
  let dba: Connection;
  const run = async (...statements: string[]): Promise<void> => {
    for (const statement of statements) await dba.query(statement);
  };
  const inspect = ({ server }: SandboxMember) =>
    server.sql.write(USE, (it) => inspectAccounts(it, REPLICATION));
  async function replicated(): Promise<void> {
    const { primary, replica } = servers();
    const { executed } = await primary.server.sql.content();
    const isApplied = await replica.server.sql.waitExecuted(executed, USE);
    assert.ok(isApplied, String((await replica.server.sql.observe()).applierError));
  }
  async function withTls({ config }: SandboxMember, account: object): Promise<Connection> {
    const ssl = { rejectUnauthorized: false };
    return (await mysql.createConnection({ ...config.listen.mysql, ...account, ssl })).on(
      'error',
      () => {},
    );
  }

  before(async () => {
    // A member with an older agent, and an older backup, lack the reserved accounts.
    const { primary, replica } = servers();
    await replica.server.sql.allowWrites();
    await replica.server.sql.execute('test', 'DROP USER radondb_admin@localhost, radondb_backup');
    const backup = await primary.server.sql.write(USE, (it) => ensureBackupAccount(it, 'first'));
    await settle(DBA);
    await replicated();
    assert.deepEqual(await replica.server.sql.accountsThatBypassFence(), []);
    await replica.server.sql.secureAccounts();
    await replica.server.sql.denyWrites(DEADLINE_MS);
    dba = await servers().primary.client('dba', 'pw');
    await run(
      "CREATE USER deputy IDENTIFIED BY 'pw', by_role IDENTIFIED BY 'pw'",
      "CREATE USER clerk IDENTIFIED BY 'pw'",
      `GRANT ${ACCOUNT_PRIVILEGES} ON *.* TO clerk WITH GRANT OPTION`,
      'CREATE ROLE everything',
      `GRANT ${[...SCHEMA_PRIVILEGES, ...ACCOUNT_PRIVILEGES]}, PROCESS ON *.* TO deputy, everything WITH GRANT OPTION`,
      'GRANT everything TO by_role',
      'SET DEFAULT ROLE ALL TO by_role',
    );
    await replicated();
    await replica.server.sql.allowReadOnlyClients();
    (await withTls(replica, backup)).destroy();
  });

  it('manages schemas, accounts, roles and sessions', async () => {
    await run(
      'CREATE SCHEMA blog',
      "CREATE USER author IDENTIFIED BY 'first'",
      "ALTER USER author IDENTIFIED BY 'pw'",
      'CREATE ROLE editor',
      'GRANT ALL ON blog.* TO editor',
      'GRANT editor TO author',
      'SET DEFAULT ROLE editor TO author',
      'GRANT PROCESS, REPLICATION CLIENT, SHOW_ROUTINE ON *.* TO author',
      'GRANT SELECT ON performance_schema.* TO author',
      'SHOW GRANTS FOR author',
      'SHOW CREATE USER author',
      'FLUSH PRIVILEGES',
      'USE mysql',
    );
    const author = await servers().primary.client('author', 'pw');
    await author.query('CREATE TABLE blog.posts (id INT PRIMARY KEY)');
    const [sessions] = await dba.query<RowDataPacket[]>('SHOW PROCESSLIST');
    await run(
      `CALL radondb.kill_session(${sessions.find((it) => it['User'] === 'author')!['Id']})`,
    );
    await assert.rejects(author.query('DO SLEEP(10)'), { fatal: true });
    const own = sessions.filter((it) => it['User'].startsWith('radondb_'));
    const kills = own.flatMap(({ Id }) => [`KILL ${Id}`, `CALL radondb.kill_session(${Id})`]);
    assert.ok(own.length >= 2);
    assert.deepEqual(await notDenied(dba, kills), []);
    const { accounts } = await servers().primary.server.sql.write(USE, readMarkedAccounts);
    assert.deepEqual(
      accounts.map(({ user }) => user),
      ['dba'],
    );
    await assert.rejects(run('REVOKE ALL, GRANT OPTION FROM author'), { errno: 3879 });
    await run(
      'REVOKE ALL ON blog.* FROM editor',
      'REVOKE PROCESS ON *.* FROM author',
      'DROP USER author',
      'DROP ROLE editor',
      'DROP SCHEMA blog',
    );
    await replicated();
  });

  for (const user of USERS) {
    it(`gives ${user} no control over replication, the binlog or the server`, async () => {
      const session = await servers().primary.client(user, 'pw');
      const withheld = [...FORBIDDEN_PRIVILEGES.keys()].filter(
        (it) => it !== 'PROXY' && !ACCOUNT_PRIVILEGES.includes(it),
      );
      const statements = [
        ...['offline_mode', 'super_read_only', 'rpl_semi_sync_source_enabled'].map(
          (it) => `SET GLOBAL ${it}=OFF`,
        ),
        ...[
          'SET sql_log_bin=0',
          `SET gtid_next='${crypto.randomUUID()}:1'`,
          'SET PERSIST sync_binlog=0',
        ],
        ...['RESET BINARY LOGS AND GTIDS', 'PURGE BINARY LOGS BEFORE NOW()', 'FLUSH BINARY LOGS'],
        ...['STOP REPLICA', 'RESET REPLICA ALL', 'CHANGE REPLICATION SOURCE TO SOURCE_DELAY=1'],
        ...['SHOW BINLOG EVENTS', 'LOCK INSTANCE FOR BACKUP', 'UNINSTALL PLUGIN clone'],
        ...[
          'DELETE FROM mysql.gtid_executed',
          'LOCK TABLES mysql.user READ',
          "UPDATE mysql.user SET Super_priv='Y'",
        ],
        ...[
          'DELETE FROM radondb.epoch',
          'DROP SCHEMA radondb',
          'DROP PROCEDURE radondb.kill_session',
        ],
        'CREATE DEFINER=root@localhost PROCEDURE a_b.p() DO 1',
        ...[
          'ALL ON *.*',
          'UPDATE ON mysql.*',
          'UPDATE ON mysql.user',
          'ALL ON radondb.*',
          'DELETE ON radondb.epoch',
          'ALTER ROUTINE ON PROCEDURE radondb.kill_session',
        ].map((it) => `GRANT ${it} TO deputy`),
        'GRANT UPDATE ON *.* TO deputy AS root@localhost',
        'GRANT UPDATE ON *.* TO deputy AS clerk',
        ...withheld.map((it) => `GRANT ${it} ON *.* TO deputy`),
      ];
      assert.deepEqual(await notDenied(session, statements), []);
    });
  }

  // The clerk has no partial revoke that could be the cause of a refusal.
  for (const user of [...USERS, 'clerk']) {
    it(`gives ${user} no control over an internal account`, async () => {
      const session = await servers().primary.client(user, 'pw');
      const internal =
        await query(`SELECT CONCAT(QUOTE(User), '@', QUOTE(Host)) AS name FROM mysql.user
        WHERE User REGEXP '^(radondb_|mysql[.]|root$)'`);
      const statements = internal.flatMap(({ name }) => [
        ...[
          "IDENTIFIED BY 'x'",
          'ACCOUNT LOCK',
          'ACCOUNT UNLOCK',
          'PASSWORD EXPIRE',
          "COMMENT 'x'",
          'DEFAULT ROLE NONE',
        ].map((it) => `ALTER USER ${name} ${it}`),
        ...[`SET PASSWORD FOR ${name} = 'x'`, `RENAME USER ${name} TO other`],
        ...[`DROP USER ${name}`, `DROP ROLE ${name}`, `REVOKE ALL, GRANT OPTION FROM ${name}`],
        ...[`REVOKE SELECT ON a_b.* FROM ${name}`, `GRANT SELECT ON a_b.* TO ${name}`],
        ...[`GRANT ${name} TO deputy`, `CREATE USER other DEFAULT ROLE ${name}`],
        ...[`GRANT everything TO ${name}`, `GRANT PROXY ON ${name} TO deputy`],
      ]);
      assert.deepEqual(await notDenied(session, statements), []);
    });
  }

  for (const user of USERS) {
    it(`gives ${user} the same restrictions on a replica, and no writes`, async () => {
      await replicated();
      const session = await servers().replica.client(user, 'pw');
      for (const statement of [
        'INSERT INTO axb.t VALUES (1)',
        'CREATE USER other',
        'GRANT SELECT ON axb.* TO deputy',
      ])
        await assert.rejects(session.query(statement), { errno: 1290 }, statement);
      assert.deepEqual(
        await notDenied(session, [
          'LOCK TABLES mysql.user READ',
          'TABLE radondb.epoch',
          'STOP REPLICA',
        ]),
        [],
      );
      const secret = servers().sandbox.credentials.replication.password.slice(0, 12);
      for (const table of [
        'mysql.slave_master_info',
        'performance_schema.events_statements_summary_by_digest',
      ]) {
        const [rows] = await session.query<RowDataPacket[]>(`TABLE ${table}`);
        assert.ok(rows.length > 0 && !rows.flatMap(Object.values).join().includes(secret), table);
      }
    });
  }

  for (const change of [
    anAccount(),
    { kind: 'releaseAccount', owner: OWNER, timeoutMs: DEADLINE_MS, policy: 'drop' } as const,
  ])
    it(`cannot break a replica with a GRANT after ${change.kind} has withdrawn its privileges`, async () => {
      await settle(anAccount({ grants, password: 'pw' }));
      const session = await servers().primary.client('writer', 'pw');
      await settle(change);
      await assert.rejects(session.query('GRANT DELETE ON *.* TO deputy'), { fatal: true });
      await replicated();
    });

  /** Resolves to what the primary and the replica have after a GRANT from a stale session. */
  async function afterStaleGrant(
    change: string,
    catchUp: () => Promise<unknown> = replicated,
  ): Promise<unknown[]> {
    const { primary, replica } = servers();
    const role = "`o'dd \\ AS rôle`";
    // The statement is longer than the applier's error message.
    const many = Array.from({ length: 9 }, (_, n) => `x@${'h'.repeat(200)}${n}`);
    await run(
      `DROP USER IF EXISTS stale, moved, x, ${role}, ${many}`,
      `CREATE USER stale IDENTIFIED BY 'pw', x, ${role}, ${many}`,
      'GRANT PROCESS, INSERT, CREATE VIEW ON *.* TO stale WITH GRANT OPTION',
      `GRANT ${role} TO stale`,
    );
    await replicated();
    const session = await primary.client('stale', 'pw');
    if (change.includes('?')) await session.query('SET ROLE ALL');
    await run(change.replace('?', role));
    await primary.server.sql.rotateBinlog();
    await session.query(`GRANT PROCESS, INSERT ON *.* TO x, ${many}`);
    await session.query('GRANT CREATE VIEW ON *.* TO x');
    if (change.includes('USER stale')) await run('CREATE USER stale');
    await catchUp();
    assert.ok((await replica.server.sql.content()).superReadOnly);
    const state = [
      'SHOW GRANTS FOR x',
      'TABLE mysql.role_edges',
      'SELECT User, Host FROM mysql.user ORDER BY 1, 2',
      'SELECT @@gtid_executed',
    ];
    return await Promise.all(
      [primary, replica].map(({ server }) =>
        Promise.all(state.map((it) => server.sql.rows('test', it))),
      ),
    );
  }

  for (const change of [
    'RENAME USER stale TO moved',
    'DROP USER stale',
    'DROP ROLE ?',
    'REVOKE ? FROM stale',
  ])
    it(`replicates a GRANT from a session that has outlived ${change}`, async () => {
      const [expected, actual] = await afterStaleGrant(change);
      assert.deepEqual(actual, expected);
    });

  it('removes the stand-ins of an interrupted repair', async () => {
    const { sql } = servers().replica.server;
    const [expected, actual] = await afterStaleGrant('DROP USER stale', async () => {
      await eventually('the error', async () =>
        /^3836/.test(String((await sql.observe()).applierError)),
      );
      await sql.allowWrites();
      const rows = (it: string) =>
        it.startsWith('DROP') ? Promise.reject(new Error('crash')) : sql.rows('test', it);
      await assert.rejects(applyStaleGrant({ rows }, ''), /crash/);
      await sql.denyWrites(DEADLINE_MS);
      sql.reset();
      await sql.startApplier();
      await replicated();
    });
    assert.deepEqual(actual, expected);
  });

  it('restores at a promotion the partial revokes that a stale GRANT has left out', async () => {
    const { sql } = servers().replica.server;
    const [expected, actual] = await afterStaleGrant('DO 1', async () => {
      await run('GRANT DELETE ON *.* TO stale');
      const session = await servers().primary.client('stale', 'pw');
      await query('REVOKE DELETE ON *.* FROM stale');
      await session.query('GRANT DELETE ON *.* TO x');
      await replicated();
      await sql.allowWrites();
      await sql.secureAccounts();
      await sql.denyWrites(DEADLINE_MS);
    });
    assert.deepEqual(actual, expected);
  });

  it('never sees a global privilege of the application without its partial revokes', async () => {
    const { primary, sandbox } = servers();
    const { application } = sandbox.credentials;
    const expected = await grantsFor(application.user);
    await run(`DROP USER ${application.user}`);
    await primary.server.sql.write(USE, async (session) => {
      const execute = async (sql: string) => {
        if (/^REVOKE .* FROM 'app'/.test(sql)) {
          assert.deepEqual(await grantsFor(application.user), expected);
          await assert.rejects(withTls(primary, application), { errno: 3118 });
        }
        return await session.execute(sql);
      };
      await ensureApplicationAccount({ ...session, execute }, application);
    });
    (await withTls(primary, application)).destroy();
    await replicated();
  });

  it("takes back global privileges with the guide's statements", async () => {
    await run(
      "CREATE USER bi IDENTIFIED BY 'pw'",
      'CREATE ROLE reader',
      'GRANT SELECT, PROCESS ON *.* TO reader',
      'REVOKE SELECT ON mysql.* FROM reader',
      'GRANT reader TO bi',
      'SET DEFAULT ROLE ALL TO bi',
    );
    const session = await servers().primary.client('bi', 'pw');
    await session.query('TABLE axb.t');
    assert.deepEqual(
      await notDenied(session, ['TABLE mysql.general_log', 'TABLE radondb.epoch']),
      [],
    );
    await run('REVOKE reader FROM bi');
    assert.deepEqual(
      await notDenied(await servers().primary.client('bi', 'pw'), ['TABLE axb.t']),
      [],
    );
  });

  it("does not block the agent's account statements with an idle transaction", async () => {
    await run('BEGIN', 'SELECT User FROM mysql.user FOR SHARE');
    await settle(anAccount());
    await run('COMMIT');
  });

  it('waits for unprotected members only when it is new, and can be demoted', async (t) => {
    t.after(() => unprotected.splice(0));
    unprotected.push('demo-2');
    assert.match(
      (await apply(anAccount({ grants }))).problems[0]!.message,
      /not confirmed for demo-2/,
    );
    assert.deepEqual(await usersNamed('writer'), []);
    unprotected.pop();
    await settle(anAccount({ grants: [aGrant('*', ['SELECT', 'SHOW_ROUTINE'])] }));
    await settle(anAccount({ grants }));
    unprotected.push('demo-2');
    await settle(anAccount({ grants, password: 'another' }));
    await settle(anAccount({ grants: [aGrant('*', ['SELECT'])] }));
    assert.ok((await grantsFor('writer')).includes('REVOKE SELECT ON `mysql`.* FROM `writer`@`%`'));
    await settle(anAccount());
    assert.deepEqual(await grantsFor('writer'), ['GRANT USAGE ON *.* TO `writer`@`%`']);
  });

  it('cannot take the name of an account that is needed later', async () => {
    const { primary } = servers();
    const { sql } = primary.server;
    const link = { user: `${REPLICATION}_link`, password: 'link' };
    for (const user of ['radondb_backup', link.user, SITE_VERIFY_USER]) {
      await assert.rejects(run(`CREATE USER ${user}`), /CREATE USER failed|SYSTEM_USER/);
      await assert.rejects(withTls(primary, { user }), { errno: 1045 });
    }
    const backup = await sql.write(USE, (it) => ensureBackupAccount(it, 'secret'));
    await sql.write(USE, (it) => ensureLinkAccount(it, link));
    for (const account of [backup, link, verifyAccount(link.password, SITE_VERIFY_USER)])
      (await withTls(primary, account)).destroy();
    assert.ok((await inspect(primary)).isProtected);
    await sql.write(USE, (it) => dropLinkAccount(it, { user: REPLICATION }));
    await assert.rejects(withTls(primary, link), { errno: 1045 });
    assert.ok((await inspect(primary)).isProtected);
  });

  it('finds the accounts of older data protected after a promotion', async () => {
    const { primary } = servers();
    const account = { user: `${REPLICATION}_4`, password: 'fourth', joined: '' };
    await primary.server.sql.execute('test', `DROP USER ${account.user}`);
    await primary.server.sql.execute('test', 'REVOKE SYSTEM_USER ON *.* FROM radondb_probe');
    assert.equal(await primary.server.sql.secureAccounts(), null);
    assert.ok((await inspect(primary)).isProtected);
    assert.deepEqual(
      await query("SELECT User FROM mysql.user WHERE User_attributes LIKE '%never%'"),
      [{ User: account.user }],
    );
    await primary.server.sql.admitReplicas([account]);
    await (await primary.client(account.user, account.password)).query('SHOW REPLICAS');
  });

  for (const shadow of [`${REPLICATION}@'127.%'`, "''@'127.0.0.1'"])
    it(`cannot keep a replica out with ${shadow}`, async () => {
      const { primary, replica, sandbox } = servers();
      const { agent, replication } = sandbox.credentials;
      const { sql } = primary.server;
      await run(`CREATE USER ${shadow} IDENTIFIED BY 'x'`, `GRANT SELECT ON axb.* TO ${shadow}`);
      await run(
        `CREATE USER ${REPLICATION}@'%!%'`,
        `CREATE USER IF NOT EXISTS ${agent.user}@'127.0.0.1/32', ${agent.user}@'%!127.0.0.1'`,
      );
      await assert.rejects(withTls(primary, replication), { errno: 1045 });
      (await withTls(primary, agent)).destroy();
      await replica.server.sql.stopReceiver(DEADLINE_MS);
      await sql.secureAccounts();
      // The first promotion has failed.
      const drop = await sql.secureAccounts();
      await replica.server.sql.follow(primary.source, { acknowledge: true });
      await sql.barrier(2, DEADLINE_MS);
      await sql.write(USE, (it) => it.execute(drop!));
      await replicated();
      for (const member of [primary, replica])
        assert.deepEqual(await inspect(member), { shadows: [], isProtected: true });
      assert.deepEqual((await usersNamed(agent.user)).toSorted(), [
        '127.0.0.1',
        '::1',
        'localhost',
      ]);
    });

  it('is stopped by read_only and by the fence, even under a name that the fence spares', async (t) => {
    const { primary, sandbox } = servers();
    const { password } = sandbox.credentials.agent;
    const users = [...USERS, `${REPLICATION}_2`, 'event_scheduler'];
    for (const user of users.slice(-2))
      await run(
        `CREATE USER ${user}@'127.%' IDENTIFIED BY 'pw'`,
        `GRANT ALL ON axb.* TO ${user}@'127.%'`,
      );
    const accounts = [
      ...users.map((user) => ({ user, password: 'pw' })),
      applierAccount(password),
      definerAccount(password),
    ];
    const sessions = await Promise.all(accounts.map((it) => withTls(primary, it)));
    t.after(() => sessions.map((it) => it.destroy()));
    await eventually(
      'read_only',
      async () => (await primary.server.sql.enforceReadOnly(NEVER, () => {})) === null,
    );
    for (const session of sessions)
      await assert.rejects(session.query('INSERT INTO axb.t VALUES (2)'), { errno: 1290 });
    await assert.rejects(run('CREATE USER other'), { errno: 1290 });
    await primary.server.sql.shut(DEADLINE_MS);
    for (const session of sessions) await assert.rejects(session.query('DO 1'), { fatal: true });
    for (const account of accounts) await assert.rejects(withTls(primary, account), /offline mode/);
    assert.deepEqual(await primary.server.sql.accountsThatBypassFence(), []);
  });
});
