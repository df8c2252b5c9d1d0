/** The agent's engine for accounts and schemas on a real primary that has a replica. */
import assert from 'node:assert/strict';
import { after, afterEach, before } from 'node:test';
import type { AccountsAnswer, AccountsRequest, EnsureAccountRequest } from '@radondb/api';
import { Accounts } from '@radondb/mysql/accounts';
import type { Logger } from '@radondb/runtime';
import type { RowDataPacket } from 'mysql2/promise';
import mysql, { type Connection } from './mysql2.ts';
import {
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from './mysqld-sandbox.ts';

const found = await findRealMysqld();
/** Why there is no real server here, or false. */
export const skip: string | false = 'reason' in found ? found.reason : false;

export const OWNER = { name: 'shop/app', uid: 'uid-1' };

export const anAccount = (fields: Partial<EnsureAccountRequest> = {}): EnsureAccountRequest => ({
  kind: 'ensureAccount',
  owner: OWNER,
  timeoutMs: 20_000,
  user: 'writer',
  hosts: ['%'],
  password: 'a first password',
  keepOldPasswordSeconds: 0,
  tls: { require: 'none', issuer: null, subject: null },
  limits: { queriesPerHour: 0, updatesPerHour: 0, connectionsPerHour: 0, userConnections: 0 },
  grants: [],
  ...fields,
});

export const aGrant = (
  on: string,
  privileges: readonly string[],
  columns: readonly string[] = [],
  grantOption = false,
): EnsureAccountRequest['grants'][number] => {
  const [schema = '', table = null] = on.split('.');
  return { privileges, schema, table: table ?? null, columns, grantOption };
};

export interface Servers {
  readonly sandbox: MysqldSandbox;
  readonly primary: SandboxMember;
  readonly replica: SandboxMember;
  /** The agent's own account on the primary. */
  readonly root: Connection;
}

export interface AccountsOnServers {
  /** From the first `before` hook on. */
  readonly servers: () => Servers;
  readonly apply: (request: AccountsRequest) => Promise<AccountsAnswer>;
  /** Done, and a second time there is nothing to do. */
  readonly settle: (request: AccountsRequest) => Promise<AccountsAnswer>;
  readonly query: (sql: string) => Promise<readonly Record<string, unknown>[]>;
  readonly grantsFor: (account: string) => Promise<readonly string[]>;
  readonly usersNamed: (user: string) => Promise<readonly string[]>;
  /** The members that are said not to protect their accounts. */
  readonly unprotected: string[];
  /** The members that are said not to enforce policies. */
  readonly gaps: Record<'unconfirmed' | 'older' | 'notAuditing' | 'behind', string[]>;
  readonly log: Logger;
  /** The fields of each line of the log. */
  readonly logged: readonly object[];
}

/**
 * For the tests of the `describe` that calls this: one pair of servers, with the schemas `a_b` and
 * `axb`. What OWNER declared is dropped after each test.
 */
export function accountsOnServers(unixMs: () => number = () => 1_000_000): AccountsOnServers {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  let root: Connection;
  const logged: object[] = [];
  const unprotected: string[] = [];
  const gaps: AccountsOnServers['gaps'] = {
    unconfirmed: [],
    older: [],
    notAuditing: [],
    behind: [],
  };
  const log = {
    debug: () => {},
    info: (fields: object) => logged.push(fields),
    warn: () => {},
    error: () => {},
  };
  const accountsOf = (member: SandboxMember): Accounts =>
    new Accounts({
      write: (options, work) => member.server.sql.write(options, work),
      ownUsers: [sandbox.credentials.agent.user, sandbox.credentials.replication.user],
      unprotected: () => unprotected,
      policyGaps: () => gaps,
      lacking: () => gaps.behind,
      clock: { monotonicMs: () => performance.now(), unixMs },
      log,
    });
  const apply = async (request: AccountsRequest): Promise<AccountsAnswer> =>
    await accountsOf(primary).apply(request, NEVER);
  const settle = async (request: AccountsRequest): Promise<AccountsAnswer> => {
    const answer = await apply(request);
    assert.deepEqual(answer.problems, []);
    assert.equal(answer.done, true);
    const again = await apply(request);
    assert.deepEqual(again.changes, []);
    assert.equal(again.done, true);
    return answer;
  };
  const query = async (sql: string): Promise<readonly Record<string, unknown>[]> => {
    const [rows] = await root.query<RowDataPacket[]>(sql);
    return rows;
  };
  const grantsFor = async (account: string): Promise<readonly string[]> =>
    (await query(`SHOW GRANTS FOR ${account}`)).flatMap((row) => Object.values(row).map(String));
  const usersNamed = async (user: string): Promise<readonly string[]> =>
    (await query(`SELECT Host FROM mysql.user WHERE User = ${mysql.escape(user)}`)).map((row) =>
      String(row['Host']),
    );

  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    [primary, replica] = (await sandbox.cluster(['primary', 'replica'])) as [
      SandboxMember,
      SandboxMember,
    ];
    const { agent } = sandbox.credentials;
    root = await mysql.createConnection({ ...primary.config.listen.admin, ...agent });
    await root.query('CREATE SCHEMA a_b');
    await root.query('CREATE SCHEMA axb');
    await root.query('CREATE TABLE a_b.t (id INT PRIMARY KEY, secret TEXT)');
    await root.query("INSERT INTO a_b.t VALUES (1, 'x')");
    await root.query('CREATE TABLE axb.t (id INT PRIMARY KEY)');
  });
  after(async () => {
    root?.destroy();
    await sandbox?.close();
  });
  afterEach(async () => {
    await apply({ kind: 'releaseAccount', owner: OWNER, timeoutMs: 20_000, policy: 'drop' });
    await apply({ kind: 'releaseSchema', owner: OWNER, timeoutMs: 20_000, policy: 'drop' });
  });

  return {
    servers: () => ({ sandbox, primary, replica, root }),
    apply,
    settle,
    query,
    grantsFor,
    usersNamed,
    unprotected,
    gaps,
    log,
    logged,
  };
}
