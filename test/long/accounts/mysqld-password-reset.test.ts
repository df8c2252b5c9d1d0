import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import { parseGtidSet } from '@radondb/api/gtid';
import { ensureBackupAccount } from '../../../agent/src/ha/mysqld/accounts/backup-account.ts';
import { mysqldLayout } from '../../../agent/src/ha/mysqld/layout.ts';
import mysql from '../../support/mysql/mysql2.ts';
import {
  DEADLINE_MS,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const USE = { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER };
const [DENIED, LOCKED, OFFLINE] = [1045, 3118, 3032];

/** The error number, or 0 if the password is accepted. */
async function login(on: SandboxMember, { user, password }: { user: string; password: string }) {
  const options = { ...on.config.listen.mysql, user, password, ssl: { rejectUnauthorized: false } };
  return await mysql.createConnection(options).then(
    (connection) => connection.end().then(() => 0),
    ({ errno }) => (errno === OFFLINE ? 0 : errno),
  );
}

describe('data with other internal passwords', { skip: 'reason' in found && found.reason }, () => {
  let sandbox: MysqldSandbox;
  let changes = 0;
  before(async () => {
    const myCnf = ['password-history=3', 'sql-mode=NO_BACKSLASH_ESCAPES,ANSI_QUOTES'];
    sandbox = await openMysqldSandbox(found.installation, { myCnf });
  });
  after(() => sandbox.close());

  const changeSecret = () => {
    const { agent, replication } = sandbox.credentials;
    changes += 1;
    Object.assign(sandbox.credentials, {
      agent: { ...agent, password: `agent'\\;\n${changes}` },
      replication: { ...replication, password: `replication'${changes}` },
    });
    return { agent, replication };
  };
  const restart = async (member: SandboxMember): Promise<SandboxMember> => {
    await member.server.kill();
    const server = member.again();
    await server.start(NEVER);
    return { ...member, server };
  };
  const account = (id: number, joined = '') => {
    const { user, password } = sandbox.credentials.replication;
    return { user: `${user}_${id}`, password: `${password}${joined}`, joined };
  };
  const backupAccount = ({ server }: SandboxMember) =>
    server.sql.write(USE, (it) =>
      ensureBackupAccount(it, sandbox.credentials.replication.password),
    );

  it('opens and replicates, also with an old account statement in the relay log', async () => {
    let [a, b] = (await sandbox.cluster(['a', 'b'])) as [SandboxMember, SandboxMember];
    const admitted = () => [account(1), account(2, 'c/7')];
    await a.server.sql.admitReplicas(admitted());
    await b.server.sql.stopApplier();
    const old = [...admitted(), await backupAccount(a), ...Object.values(changeSecret())];
    const { executed } = await a.server.sql.content();
    [a, b] = await Promise.all([restart(a), restart(b)]);
    assert.equal(String((await a.server.sql.content()).executed), String(executed));
    assert.deepEqual(await readdir(mysqldLayout(a.directory).temporary), []);
    for (const it of old) assert.ok([DENIED, LOCKED].includes(await login(a, it)), it.user);
    assert.equal(await login(a, sandbox.credentials.replication), 0);
    assert.equal(await login(a, account(1)), 0);
    // X14: neither a replaced disk nor a removed member gets in with the shared password.
    for (const id of [2, 3]) assert.equal(await login(a, account(id)), LOCKED);

    await a.server.sql.configureSource(1);
    await a.server.sql.allowWrites();
    await a.server.sql.admitReplicas(admitted());
    await b.server.sql.follow({ ...a.source, ...account(2, 'c/7') }, { acknowledge: true });
    await a.server.sql.barrier(2, DEADLINE_MS);
    const backup = await backupAccount(a);
    assert.ok(await b.server.sql.waitExecuted((await a.server.sql.content()).executed, USE));
    assert.equal(await login(b, backup), 0);

    a = await restart(a);
    for (const it of [...admitted(), backup]) assert.equal(await login(a, it), 0, it.user);
    await Promise.all([a.server.kill(), b.server.kill()]);
  });

  it('can be cloned', async () => {
    const donor = await sandbox.running('donor');
    changeSecret();
    const { server } = await sandbox.member('clone');
    await server.clone(donor.source, {
      signal: NEVER,
      isForeign: true,
      beforeSwap: async () => {},
    });
    await donor.server.kill();
    await server.start(NEVER);
    await server.kill();
  });

  it('continues an interrupted load', async () => {
    const member = await sandbox.member('load');
    const loader = { scope: '', copy: async () => parseGtidSet(''), finish: async () => {} };
    const failing = { ...loader, copy: () => Promise.reject(new Error('interrupted')) };
    await assert.rejects(member.server.load(failing, NEVER), /interrupted/);
    changeSecret();
    await member.again().load(loader, NEVER);
  });
});
