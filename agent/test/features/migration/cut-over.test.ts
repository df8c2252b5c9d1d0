import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_GTIDS, parseGtidSet } from '@radondb/api';
import { cutOverStatements } from '@radondb/migration/accounts';
import { ByteConnection, MysqlStatementError } from '@radondb/mysql/client';
import { freePorts } from '../../../../test/support/machine/ports.ts';
import { cutOver } from '../../../src/features/migration/cut-over.ts';
import { SourceBinlog } from '../../../src/features/migration/source/source-binlog.ts';
import { SourceReader } from '../../../src/features/migration/source/source-reader.ts';
import { MigrationState } from '../../../src/features/migration/state.ts';
import { SourceWatch } from '../../../src/features/migration/watch.ts';
import { importChangedAccounts } from '../../../src/ha/member/election/import-accounts.ts';
import { Findings } from '../../../src/ha/member/findings.ts';
import { PrimaryState } from '../../../src/ha/member/primary/state.ts';

const UUID = '00000000-0000-4000-8000-000000000001';
const gtids = (numbers: string) => parseGtidSet(numbers === '' ? '' : `${UUID}:${numbers}`);
const aSource = (numbers: string, change = {}) => ({
  uuid: UUID,
  startedAt: 0,
  readOnly: true,
  superReadOnly: true,
  replicates: false,
  executed: gtids(numbers),
  owned: EMPTY_GTIDS,
  purged: EMPTY_GTIDS,
  ...change,
});

/** A single member that has the transactions 1-10. The source's binlog has these heartbeats. */
function aMember(t, heartbeats: string) {
  const reading = { heartbeats: gtids(heartbeats), changes: EMPTY_GTIDS };
  SourceBinlog.prototype.read.mock?.restore();
  t.mock.method(SourceBinlog.prototype, 'read', async () => reading);
  SourceBinlog.prototype.find.mock?.restore();
  t.mock.method(SourceBinlog.prototype, 'find', async () => ({}));
  const migration = new MigrationState();
  migration.settings = { source: { host: 'db', port: 1 }, namespace: 'n', cutOver: true };
  const proposed = [];
  return {
    proposed,
    cluster: {
      state: { config: { voters: ['a'] }, lineage: [] },
      propose: async (entry) => ({ applied: proposed.push(entry.site) > 0 }),
    },
    config: { member: 'a', mysqld: { configFile: import.meta.filename } },
    credentials: { agent: {}, replication: {}, application: {} },
    file: { record: {} },
    migration,
    findings: new Findings({ warn() {} }),
    primaryState: Object.assign(new PrimaryState(), { serving: { epoch: 2, generation: 1 } }),
    server: {
      state: 'up',
      generation: 1,
      sql: {
        waitExecuted: async () => true,
        stopReceiver: async () => true,
        content: async () => ({ executed: gtids('1-10'), retrieved: EMPTY_GTIDS, serverUuid: 'a' }),
        write: (_use, work) => work({ rows: async () => [] }),
      },
    },
    clock: { unixMs: () => 0 },
    log: { warn() {} },
  };
}

async function cutOverAt(t, heartbeats: string, hasApplied = false) {
  const context = aMember(t, heartbeats);
  const request = {
    epoch: 1,
    settings: context.migration.settings,
    before: aSource('1-9'),
    reader: { facts: async () => aSource('1-11'), accounts: async () => [] },
    inTurn: (work) => work(),
    isOutdated: async () => hasApplied,
  };
  return (await cutOver(context, request, t.signal)) ?? context.proposed[0].gtids;
}

test('the cutover keeps the heartbeats that the lead has received, and waits for all else', async (t) => {
  assert.equal(await cutOverAt(t, '10-11'), `${UUID}:1-10`);
  assert.match(await cutOverAt(t, '10'), /still executes transactions/);
  assert.match(await cutOverAt(t, '10-11', true), /must be compared again/);
});

test('an account whose restriction fails at the cutover is dropped, not unlocked', async (t) => {
  const context = aMember(t, '');
  const drop = (user) => `DROP USER IF EXISTS '${user}'@'%'`;
  const accounts = Object.entries({ a: 'REVOKE fails', b: 'GRANT fails' }).map(([user, step]) => {
    return { user, host: '%', statements: [drop(user), step, `UNLOCK ${user}`] };
  });
  const accountStatements = cutOverStatements(new Map(), accounts, 'n');
  context.cluster.state.site = { cutOver: { accountStatements } };
  const done = [];
  const execute = async (sql) => {
    if (sql.endsWith('fails')) throw new MysqlStatementError('refused', 1141);
    done.push(sql);
  };
  context.server.sql.write = (_use, work) => work({ execute });
  await importChangedAccounts(context, t.signal);
  assert.deepEqual(done.slice(0, 4), [drop('a'), drop('a'), drop('b'), 'UNLOCK b']);
  assert.deepEqual(done.slice(4), accountStatements.slice(-3));
  assert.match(context.findings.get('AccountsMigrated').message, /'a'@'%'.*'b'@'%'/);
});

test('the primary reports a source that is still in use, until watching is turned off', async (t) => {
  const context = aMember(t, '11');
  const { migration, findings } = context;
  context.file.record.promise = 2;
  context.cluster.state.migrated = { gtids: `${UUID}:1-9` };
  migration.settings.watch = true;
  const watch = new SourceWatch(context);
  const reasons = async (source) => {
    const facts = () => (source instanceof Error ? Promise.reject(source) : source);
    SourceReader.prototype.facts.mock?.restore();
    t.mock.method(SourceReader.prototype, 'facts', facts);
    await watch.check(t.signal);
    return [...findings.values()].map(({ reason }) => reason).join();
  };
  const [port] = await freePorts(1);
  const closed = { host: '127.0.0.1', port, user: 'a', password: '', tls: { mode: 'Disabled' } };
  const refused = await ByteConnection.open(closed).catch((error) => error);
  assert.equal(await reasons(aSource('1-11')), '');
  assert.equal(await reasons(aSource('1-11', { readOnly: false })), 'SourceWritable');
  assert.equal(await reasons(refused), '');
  assert.equal(await reasons(aSource('1-10', { uuid: 'a', readOnly: false })), '');
  for (const cause of ['MySQL error 1045', 'certificate has expired', 'no response within 10 s'])
    assert.equal(await reasons(new Error(cause)), 'SourceUnreadable', cause);
  assert.equal(await reasons(aSource('1-12')), 'SourceWritten');
  assert.equal(await reasons(refused), 'SourceWritten');
  migration.settings.watch = undefined;
  assert.equal(await reasons(aSource('1-12')), '');
  assert.equal(migration.settings, null);
});
