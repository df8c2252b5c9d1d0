import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_GTIDS, parseGtidSet } from '@radondb/api';
import { leadMigration } from '../../../src/features/migration/lead.ts';
import { SourceReader } from '../../../src/features/migration/source/source-reader.ts';
import { MigrationState } from '../../../src/features/migration/state.ts';
import { applyEntry, EMPTY_CLUSTER } from '../../../src/ha/core/cluster-log.ts';
import { decodeEntry, encodeEntry } from '../../../src/ha/core/entry-codec.ts';
import { MIGRATING } from '../../../src/ha/core/migration.ts';
import { Findings } from '../../../src/ha/member/findings.ts';
import { PrimaryState } from '../../../src/ha/member/primary/state.ts';

const gtids = (numbers: string) => parseGtidSet(`00000000-0000-4000-8000-000000000001:${numbers}`);

/** Runs one round of a lead that has 1-9. Returns its problem, and whether it stays verified. */
async function runRound(t, source, rows = () => [], schemas?) {
  const cluster = {
    state: EMPTY_CLUSTER,
    subscribe: () => () => {},
    async propose(entry) {
      const result = applyEntry(cluster.state, decodeEntry(encodeEntry(entry)));
      cluster.state = result.state;
      return result;
    },
  };
  const verified = { result: { request: '', equal: true }, sourceStartedAt: 100 };
  for (const entry of [
    { kind: 'found', clusterId: 'c', voters: ['a'], site: MIGRATING },
    { kind: 'revoke', epoch: 1, planned: null },
    { kind: 'elect', epoch: 1, primary: 'a', uuid: 'u', base: '' },
    { kind: 'open', epoch: 1, barrier: '', steps: [] },
    { kind: 'site', site: { kind: 'verified', epoch: 1, verified } },
  ])
    assert.ok((await cluster.propose(entry)).applied);

  const held = {
    serverUuid: 'u',
    executed: gtids('1-9'),
    retrieved: EMPTY_GTIDS,
    receiver: 'OFF',
    applierError: null,
    receiverError: null,
  };
  const facts = { executed: held.executed, purged: EMPTY_GTIDS, owned: EMPTY_GTIDS, ...source };
  SourceReader.prototype.facts.mock?.restore();
  t.mock.method(SourceReader.prototype, 'facts', async () => facts);
  const done = new AbortController();
  const migration = new MigrationState();
  migration.settings = { source: {}, verifyRequest: '', schemas };
  let reason: string | undefined;
  t.mock.method(migration.changed, 'wait', async () => {
    reason = migration.problem?.reason;
    done.abort();
  });
  const context = {
    cluster,
    config: { member: 'a' },
    file: { record: { promise: 1 } },
    migration,
    findings: new Findings({ warn() {} }),
    primaryState: Object.assign(new PrimaryState(), {
      prepared: { epoch: 1, generation: 1 },
      refused: null,
    }),
    server: {
      state: 'up',
      generation: 1,
      sql: {
        content: async () => held,
        observe: async () => held,
        rows: async (_what, query) => rows(query),
        write: async () => '',
      },
    },
    clock: { monotonicMs: () => 0 },
    log: { warn() {} },
  };
  await leadMigration(context, { inTurn: async () => {} }, done.signal);
  return [reason, cluster.state.site.verified !== undefined];
}

test('a source that has lost transactions, and can reuse their GTIDs, is compared again', async (t) => {
  assert.deepEqual(await runRound(t, { executed: gtids('1-7') }), ['SourceDiverged', false]);
});

test('a source that has filtered its binlog is compared again', async (t) => {
  assert.deepEqual(await runRound(t, { filtersBinlog: true }), ['SourceBinlogIncomplete', false]);
});

test('a source that has left the row format is compared again', async (t) => {
  assert.deepEqual(await runRound(t, { logsStatements: true }), ['BinlogNotRowFormat', false]);
});

test('a statement that one session has logged ends the verification', async (t) => {
  const rows = () => [{ mark: 'insert' }];
  assert.deepEqual(await runRound(t, {}, rows), ['BinlogNotRowFormat', false]);
});

test('a table that is moved across the selection ends the verification', async (t) => {
  const staysVerified = async (text, total = 1) => {
    const rows = (query) => {
      if (query.includes('AS total')) return [{ total }];
      return query.includes('DIGEST_TEXT') ? [{ current: 'shop', text, count: 1 }] : [];
    };
    return (await runRound(t, {}, rows, { exclude: ['logs'] }))[1];
  };
  for (const [text, expected] of [
    ['RENAME TABLE `t` TO `logs` . `t`', false],
    ['RENAME TABLE `a` TO `b` , `LOGS` . `a` TO `LOGS` . `b`', false],
    ['ALTER TABLE `logs` . `t` RENAME `t`', false],
    ['ALTER TABLE `t` EXCHANGE PARTITION `p` WITH TABLE `logs` . `t`', false],
    ['RENAME TABLE `t` TO `shop` . `old`', true],
    ['RENAME TABLE `logs` . `a` TO `logs` . `b`', true],
    ['ALTER TABLE `logs` . `t` RENAME COLUMN `a` TO `b`', true],
  ])
    assert.equal(await staysVerified(text), expected, text);
  assert.equal(await staysVerified('RENAME TABLE `a` TO `b`', 2), false, 'a digest is missing');
});

test('purged binlogs leave the verification in place', async (t) => {
  const source = { executed: gtids('1-20'), purged: gtids('1-15') };
  assert.deepEqual(await runRound(t, source), ['SourceBinlogPurged', true]);
});
