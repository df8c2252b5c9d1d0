/** The steps of docs/guides/undo.md on a local cluster, under load. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { EMPTY_GTIDS } from '@radondb/api/gtid';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import {
  BEFORE_DUMP,
  decodeTableMap,
  dumpedEvents,
  dumpRequest,
  EVENT_TYPE,
  readChangedRows,
} from '@radondb/mysql/binlog';
import { ByteConnection } from '@radondb/mysql/client';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { binlogUser, untilBinlogEndpointListens } from '../../../support/binlog/binlog-cluster.ts';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const ROWS = 10_000;
const ORDERS = 'SELECT id, total FROM app.orders ORDER BY id';
const WRONG = 'SELECT COUNT(*) FROM orders WHERE total <> id';

/** The table as a consumer builds it from the binlog. */
async function consumeOrders(login): Promise<string> {
  const session = await ByteConnection.open({ ...login, tls: { mode: 'Required' } });
  const [maps, orders] = [new Map(), new Map()];
  try {
    await session.run(BEFORE_DUMP);
    for await (const event of dumpedEvents(session.replies(dumpRequest(EMPTY_GTIDS)))) {
      const { type, body } = event;
      if (type === EVENT_TYPE.TABLE_MAP) maps.set(body.readUIntLE(0, 6), decodeTableMap(body));
      const isRows = type >= EVENT_TYPE.WRITE_ROWS && type <= EVENT_TYPE.DELETE_ROWS;
      const map = isRows && maps.get(body.readUIntLE(0, 6));
      if (map.table !== 'orders') continue;
      for (const { before, after } of readChangedRows(event, map.columns())) {
        assert.equal(orders.get(before?.[0].readInt32LE()), before?.[1].readInt32LE());
        orders.delete(before?.[0].readInt32LE());
        if (after) orders.set(after[0].readInt32LE(), after[1].readInt32LE());
      }
    }
  } finally {
    session.close();
  }
  return [...orders]
    .toSorted(([a], [b]) => a - b)
    .map((it) => it.join('\t'))
    .join('\n');
}

describe('radondb undo', { skip: 'reason' in found && found.reason }, () => {
  let [demo, writer, consumer] = Array.of();
  const seen = new Set();
  const accident = async (statement): Promise<string> => {
    await demo.sql(statement);
    const gtid = await demo.eventually('the change in the archive', async () => {
      const out = await demo.read(
        'backup',
        'find',
        'demo',
        '--table',
        'app.orders',
        '--min-rows',
        '1000',
        '-o',
        'json',
      );
      return JSON.parse(out).changes.find(
        (it) => statement.startsWith(it.kind) && !seen.has(it.gtid),
      )?.gtid;
    });
    seen.add(gtid);
    return gtid;
  };
  const undo = async (code, gtid, ...more): Promise<string> => {
    const { out, err, ...ended } = await demo.run('undo', 'demo', '--gtid', gtid, ...more);
    assert.equal(ended.code, code, out + err);
    return out + err;
  };
  const onMember = async (name, work) => {
    const admin = await adminOf(demo, name, (await demo.member(name)).local.mysqlAddress);
    return await work(async (sql) => (await admin.query({ sql, rowsAsArray: true }))[0]).finally(
      () => admin.destroy(),
    );
  };

  before(async () => {
    demo = new DemoCluster();
    await startWithBackup(demo, { binlog: { endpoint: true }, backup: { automatic: false } });
    consumer = await binlogUser(demo);
    await demo.sql(`CREATE TABLE orders (id INT PRIMARY KEY, total INT); SET cte_max_recursion_depth = ${ROWS};
      INSERT INTO orders WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < ${ROWS}) SELECT i, i FROM n`);
    const login = await demo.login();
    writer = new SteadyWriter({
      connect: () => connectMysql(login),
      write: (it, n) => it.query(`INSERT INTO orders VALUES (${n}, ${n})`),
      first: ROWS + 1,
      pauseMs: 10,
    });
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  it('finds and undoes an UPDATE without WHERE, once', async () => {
    const gtid = await accident('UPDATE orders SET total = 0');
    await writer.writes(20);
    assert.match(await undo(0, gtid, '--dry-run'), /^app\.orders +id=1 +total=1 +total=0$/m);
    assert.ok(Number(await demo.sql(WRONG)) >= ROWS);
    assert.match(await undo(0, gtid, '--yes'), /Reverted [\d,]+ row changes in 1 table/);
    assert.equal(await demo.sql(WRONG), '0');
    assert.match(await undo(0, gtid), /was already undone/);
    assert.deepEqual([...writer.errors], []);
  });

  it('lists a conflict, and offers side tables for the repair', async () => {
    const gtid = await accident('DELETE FROM orders WHERE id <= 2000');
    await demo.sql('INSERT INTO orders VALUES (7, 7)');
    assert.match(await undo(1, gtid), /id=7 +\(no row\) +total=7\n.*--side-tables/s);
    const [side] = /app\.orders_before_\d+/.exec(await undo(0, gtid, '--side-tables'));
    await demo.sql(
      `INSERT INTO orders SELECT * FROM ${side} b WHERE NOT EXISTS (SELECT 1 FROM orders WHERE id = b.id)`,
    );
  });

  it('can be repeated on the next primary if the primary dies meanwhile', async () => {
    const gtid = await accident('DELETE FROM orders WHERE id <= 3000');
    const { primary } = await demo.status();
    await onMember(primary, async (rows) => {
      await rows('BEGIN');
      await rows('INSERT INTO app.orders VALUES (1, 0)');
      const interrupted = undo(1, gtid);
      await demo.eventually(
        'the undo waits',
        async () => (await rows('TABLE performance_schema.data_lock_waits')).length > 0,
      );
      process.kill((await demo.member(primary)).local.mysqldPid, 'SIGKILL');
      assert.match(await interrupted, /safe to run the command again/);
    });
    await demo.eventually(
      'another primary',
      async () => ![undefined, primary].includes((await demo.status()).primary),
    );
    await undo(0, gtid);
    assert.match(await undo(0, [...seen][0]), /was already undone/);
  });

  it('leaves the members and a consumer with the same rows, and every later write', async () => {
    await writer.close();
    await demo.whole();
    writer.assertStored(await demo.sql('SELECT id FROM orders'));
    assert.equal(
      await demo.sql(`${WRONG}; SELECT COUNT(*) FROM orders WHERE id <= ${ROWS}`),
      `0\n${ROWS}`,
    );
    await demo.ok('verify', 'demo');
    await untilBinlogEndpointListens(demo);
    assert.equal(await consumeOrders(consumer), await demo.sql(ORDERS));
  });

  it('reads a purged transaction from the archive, but not while the cluster is read-only', async () => {
    const earlier = await demo.sql(ORDERS);
    const gtid = await accident('DELETE FROM orders');
    const setReadOnly = async (readOnly) => {
      await declaredObjects(demo).patch(MYSQL_CLUSTERS, 'demo', { spec: { readOnly } });
      await demo.eventually(
        'read_only',
        async () =>
          (await demo.sql('SELECT @@read_only').catch(() => '')) === String(Number(readOnly)),
      );
    };
    await setReadOnly(true);
    assert.match(await undo(1, gtid), /spec\.readOnly is set/);
    await setReadOnly(false);
    const withoutKey = ['--dry-run', '--identity-secret', 'missing'];
    await undo(0, gtid, ...withoutKey);
    await onMember((await demo.status()).primary, async (rows) => {
      await rows('FLUSH BINARY LOGS');
      await demo.sql('CREATE TABLE marker (id INT PRIMARY KEY)');
      await findArchived(demo, 'marker');
      await demo.whole();
      await rows(`PURGE BINARY LOGS TO '${(await rows('SHOW BINARY LOG STATUS'))[0][0]}'`);
      assert.deepEqual(await rows(`SELECT GTID_SUBSET('${gtid}', @@gtid_purged)`), [[1]]);
    });
    assert.match(await undo(1, gtid, ...withoutKey), /archive .*Secret missing does not exist/);
    await undo(0, gtid);
    assert.equal(await demo.sql(ORDERS), earlier);
  });

  it('prints the restore for a TRUNCATE, which replays the undos', async () => {
    const earlier = await demo.sql(ORDERS);
    const [, command] = / restore (demo --table app\.orders .*)/.exec(
      await undo(1, await accident('TRUNCATE orders')),
    );
    await demo.ok('restore', ...command.split(' '));
    assert.equal(await demo.sql(ORDERS.replace('orders', 'orders_before')), earlier);
  });
});
