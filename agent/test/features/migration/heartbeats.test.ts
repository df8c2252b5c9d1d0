import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { classifyTransactions } from '../../../src/features/migration/source/heartbeats.ts';

const gtid = (n: number) => ({ kind: 'Gtid', info: `SET @@SESSION.GTID_NEXT= 'u:${n}'` });
const query = (info: string) => ({ kind: 'Query', info });
const XID = { kind: 'Xid', info: 'COMMIT /* xid=1 */' };
const rows = (...tables: string[]) => [
  query('BEGIN'),
  ...tables.flatMap((table) => [
    { kind: 'Table_map', info: `table_id: 90 (${table})` },
    { kind: 'Update_rows', info: 'table_id: 90 flags: STMT_END_F' },
  ]),
  XID,
];
const statement = (info: string) => [query('BEGIN'), query(info), XID];

const HEARTBEATS = [
  rows('mysql.heartbeat'),
  rows('radondb.epoch'),
  rows('radondb.event_status'),
  [query("use `shop`; ALTER DEFINER = 'app'@'%' EVENT `shop`.`tick` ENABLE")],
  [query('BEGIN'), query('COMMIT')],
  [query('use `shop`; DROP /*!40005 TEMPORARY */ TABLE IF EXISTS `t`')],
  [query('flush privileges')],
  ...[
    'use `mysql`; INSERT INTO mysql.rds_heartbeat2(id, value) values (1,14) ON DUPLICATE KEY UPDATE value = 14',
    "DELETE FROM mysql.rds_sysinfo where name = 'innodb_txn_key'",
    "use `mysql`; UPDATE `heartbeat`\n  SET at = '2026-01-01 10:00:00.25'",
  ].map(statement),
];
const CHANGES = [
  ...['shop.t', 'mysql.user', 'mysql.tables_priv', 'mysql.x.t', 'MySQL.t'].map((it) => rows(it)),
  rows('mysql.heartbeat', 'shop.t'),
  rows('radondb.orders'),
  [query("ALTER DEFINER = 'app'@'%' EVENT `shop`.`tick` DO DELETE FROM t")],
  [query("CREATE USER 'late'@'%'")],
  [query('use `mysql`; DROP TABLE shop.t')],
  [query("XA START X'78',X'',1")],
  [query('BEGIN'), { kind: 'Execute_load_query', info: 'LOAD DATA' }, XID],
  ...[
    'use `shop`; INSERT INTO t VALUES (1)',
    'use `shop`; INSERT INTO mysql.heartbeat VALUES (f())',
    'INSERT INTO mysql.heartbeat VALUES (shop.f())',
    'INSERT INTO mysql.heartbeat VALUES (shop.1f())',
    'INSERT INTO MySQL.heartbeat VALUES (1)',
    'use `mysql`; INSERT INTO shop.t VALUES (1)',
    'UPDATE mysql.heartbeat, shop.t SET v = 1',
    'DELETE FROM mysql.heartbeat, shop.t USING mysql.heartbeat JOIN shop.t',
    "UPDATE mysql.user SET plugin = ''",
    `INSERT INTO mysql.heartbeat VALUES (${'1'.repeat(4_096)}`,
  ].map(statement),
];

test('a heartbeat changes no data and no account', () => {
  for (const events of HEARTBEATS)
    assert.deepEqual(
      classifyTransactions([gtid(1), ...events]).heartbeats,
      ['u:1'],
      events[1]?.info,
    );
  for (const events of CHANGES)
    assert.deepEqual(
      classifyTransactions([gtid(1), ...events]),
      { heartbeats: [], changes: ['u:1'] },
      events[1]?.info,
    );
});

test('no page of a binlog makes a change look like a heartbeat', async () => {
  const transactions = fc.array(fc.constantFrom(...HEARTBEATS, ...CHANGES));
  const property = fc.property(transactions, fc.nat(30), fc.nat(30), (all, from, count) => {
    const page = all.flatMap((events, n) => [gtid(n), ...events]).slice(from, from + count);
    const { heartbeats, changes } = classifyTransactions(page);
    const isIn = (list) => (name: string) => list.includes(all[Number(name.slice(2))]);
    return heartbeats.every(isIn(HEARTBEATS)) && changes.every(isIn(CHANGES));
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
