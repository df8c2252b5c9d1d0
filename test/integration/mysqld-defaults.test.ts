/** A person's my.cnf changes what every new session begins with, and what the server tells about itself. The agent's own work must not depend on it. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('defaults that a person has changed', { skip }, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation, {
      myCnf: [
        'sql-mode=STRICT_TRANS_TABLES,NO_BACKSLASH_ESCAPES,ANSI_QUOTES,PAD_CHAR_TO_FULL_LENGTH',
        'transaction-read-only=ON',
        'max-execution-time=1',
        'max-join-size=1',
        'completion-type=RELEASE',
        'performance-schema-max-thread-instances=50',
        'performance-schema-show-processlist=ON',
        'log-error-services=log_filter_internal; log_sink_json',
        'log-error-suppression-list=MY-010931',
      ],
    });
    [primary, replica] = (await sandbox.cluster(['primary', 'replica'])) as [
      SandboxMember,
      SandboxMember,
    ];
  });
  after(async () => await sandbox?.close());

  it('change nothing for the agent: it sees that commits wait, marks its epoch, waits for transactions', async () => {
    const { semiSync, unsafeSettings } = await primary.server.sql.observe();
    assert.equal(semiSync.sourceActive, true);
    assert.deepEqual(unsafeSettings, []);
    const marked = await primary.server.sql.barrier(2, DEADLINE_MS);
    assert.ok(
      await replica.server.sql.waitExecuted(marked, { deadlineMs: DEADLINE_MS, signal: NEVER }),
    );
  });

  it('whoever is locked out is found among many clients, and clients are shut out while a commit waits', async () => {
    const { user: base } = sandbox.credentials.replication;
    const { user, password } = sandbox.credentials.application;
    const receiver = async () => (await replica.server.sql.observe()).receiver;
    const clients = await Promise.all(
      Array.from({ length: 30 }, async () => await primary.client(user, password)),
    );
    await replica.server.sql.follow(
      { ...primary.source, user: `${base}_2` },
      { acknowledge: true },
    );
    await eventually('connected', async () => (await receiver()) === 'ON');
    await primary.server.sql.admitReplicas([
      { user: `${base}_1`, password: 'not used', joined: '' },
    ]);
    await eventually('cut off', async () => (await receiver()) !== 'ON');
    const [writer] = clients;
    await writer?.query('SET transaction_read_only=0');
    const lost = writer?.query('CREATE TABLE shop.t (id INT PRIMARY KEY)').catch(() => 'cut off');
    await eventually(
      'a commit waits',
      async () => (await primary.server.sql.observe()).semiSync.waitSessions > 0,
    );
    await primary.server.sql.shut(DEADLINE_MS);
    assert.equal(await lost, 'cut off');
  });

  it('the log that recovery is judged by is text, with everything in it', async () => {
    const log = await readFile(join(primary.directory, 'logs/mysqld.log'), 'utf8');
    assert.match(log, /\[MY-010931\]/);
  });
});
