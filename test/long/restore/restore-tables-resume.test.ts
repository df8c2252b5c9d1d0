/** A table restore continues from its record, wherever its sessions are lost. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectToPrimary } from '../../../cli/src/transfer/connection.ts';
import { begin, runRestore, storedRecord } from '../../../lib/transfer/src/tables/index.ts';
import { Turn } from '../../../lib/transfer/src/tables/turn.ts';
import { wantedByDatabase, wantedOf } from '../../../lib/transfer/src/tables/wanted.ts';
import { openTransfer } from '../../support/backup/table-transfer.ts';
import { eventually, findRealMysqld, freeze } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const LONG_NAME = 'k'.repeat(64);
const trigger = (name, body) => `CREATE TRIGGER ${name} BEFORE INSERT ON t FOR EACH ROW ${body}`;
const SCHEMA = [
  'DROP DATABASE IF EXISTS shop',
  'CREATE DATABASE shop',
  'USE shop',
  'CREATE TABLE t (id INT PRIMARY KEY, v INT, CONSTRAINT small CHECK (v < 1000))',
  `CREATE TABLE child (id INT PRIMARY KEY, t INT, KEY (t), CONSTRAINT ${LONG_NAME} FOREIGN KEY (t) REFERENCES t (id))`,
  'INSERT INTO t VALUES (1, 1), (2, 2)',
  trigger('first', 'SET NEW.v = NEW.v * 10'),
];
const DAMAGE = ['USE shop', 'UPDATE t SET v = 0', trigger('later', 'SET NEW.v = NEW.v + 3')];
const DEFINITIONS = `SELECT CONCAT(TRIGGER_NAME, ' ', ACTION_ORDER, ' ', EVENT_OBJECT_TABLE) FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA <> 'sys'
  UNION ALL SELECT CONCAT(CONSTRAINT_NAME, ' ', UNIQUE_CONSTRAINT_SCHEMA, '.', REFERENCED_TABLE_NAME) FROM information_schema.REFERENTIAL_CONSTRAINTS
  UNION ALL SELECT CONSTRAINT_NAME FROM information_schema.CHECK_CONSTRAINTS
  UNION ALL SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA LIKE 'radondb-%' OR TABLE_NAME RLIKE '~(new|old)~|probe$' ORDER BY 1`;
const INTACT = ['first 1 t', `${LONG_NAME} shop.t`, 'later 2 t', 'small'];
const CHANGE = /^(LOCK|DROP|RENAME|ALTER|CREATE|REPLACE INTO radondb)/;

describe('an interrupted table restore', { skip: 'reason' in found && found.reason }, () => {
  let [servers] = Array.of();
  before(async () => {
    servers = await openTransfer(found.installation, found.installation);
  });
  after(() => servers?.close());
  const reset = async () => {
    await servers.both(...SCHEMA);
    await servers.live(...DAMAGE);
  };
  beforeEach(reset);

  const withRecord = async (work) => {
    const session = await connectToPrimary(servers.definer(servers.target));
    return await work(storedRecord(session)).finally(() => session.end());
  };
  const record = (wanted, more = {}) =>
    withRecord((it) =>
      begin(it, {
        ...{ format: 1, id: 'one', cluster: 'live', clusterId: 'c', point: 'then', timeoutMs: 1e4 },
        scratch: { name: 'scratch', uid: 'u' },
        wanted: [wantedOf({ ...wanted, overwrite: true })],
        ...more,
      }),
    );
  /** A process that is killed before the statement that `isCut` accepts. */
  const run = async (isCut = (_sql) => false, marks: string[] = [], delayOf = (_sql) => 0) => {
    const [sessions, death] = [[], new AbortController()];
    const open = async (server) => {
      death.signal.throwIfAborted();
      const session = await connectToPrimary(servers.definer(server));
      const send = session.run.bind(session);
      sessions.push(session);
      session.run = (sql, ...rest) => {
        if (!death.signal.aborted && isCut(sql)) death.abort();
        if (death.signal.aborted) for (const it of sessions) it.close();
        const delayMs = delayOf(sql);
        return delayMs > 0 ? sleep(delayMs).then(() => send(sql, ...rest)) : send(sql, ...rest);
      };
      return session;
    };
    const conditions = [{ type: 'Ready', status: 'True' }];
    return await runRestore('live', 'one', {
      ...{ signal: death.signal, patienceMs: 60_000, isUnattended: true },
      route: async (name) => {
        const to = () => open(name === 'live' ? servers.target : servers.source);
        return { open: to, openDefiner: to, [Symbol.asyncDispose]: async () => {} };
      },
      readCluster: async () => ({
        ...{ metadata: { uid: 'u' }, spec: {} },
        status: { clusterId: 'c', conditions, restore: { phase: 'Restored' } },
      }),
      markScratch: async (value) => void marks.push(value),
    });
  };
  const interruptCopy = async (table) => {
    const insert = new RegExp(`^INSERT .*INTO .radondb-restore-new...${table}. `);
    assert.equal(await run((sql) => insert.test(sql)), null, 'The copy was not interrupted');
  };
  const said = async () =>
    (await withRecord((it) => it.read('state'))).state.value.lines.map((it) => it.text).join('\n');
  const kept = async () => (await servers.live("SHOW TABLES FROM shop LIKE 'radondb~2%'")).flat();
  const assertState = async (values, message) => {
    await servers.replicated();
    for (const server of [servers.live, servers.replica]) {
      assert.deepEqual((await server(DEFINITIONS)).flat(), INTACT, message);
      assert.equal(String(await server('SELECT v FROM shop.t ORDER BY id')), values, message);
    }
  };
  const TABLE = { table: ['shop.t'] };

  for (const more of [{}, { dropsReplaced: true }, { isRestricted: true }])
    it(`is completed once by the next process, ${JSON.stringify(more)}`, async (t) => {
      let cuts = 0;
      for (let isOver = false; !isOver; cuts += 1) {
        await reset();
        await record(TABLE, more);
        let [changes, cutAt] = [-1, ''];
        const marks = [];
        const isCut = (sql) => {
          // Progress is written at any time, so it would make the count differ between runs.
          if (!CHANGE.test(sql) || sql.includes("('progress'")) return false;
          if (changes >= 0 || sql.startsWith('LOCK')) changes += 1;
          if (changes === cuts) cutAt = sql.slice(0, 100);
          return changes === cuts;
        };
        isOver = (await run(isCut, marks)) !== null;
        assert.equal(marks[0], 'swap', cutAt);
        // A second swap would lose this row.
        const isMoved = String(await servers.live('SELECT v FROM shop.t WHERE id = 1')) === '1';
        if (isMoved) await servers.live('UPDATE shop.t SET v = 7 WHERE id = 2');
        assert.deepEqual(await run(), { keepsScratch: false }, cutAt);
        await assertState(isMoved ? '1,7' : '1,2', cutAt);
        const names = await kept();
        assert.equal(names.length, 'dropsReplaced' in more ? 0 : 1, cutAt);
        assert.match(await said(), new RegExp(`Restored 1 table.*${names}`, 's'), cutAt);
      }
      t.diagnostic(`${cuts} points of interruption`);
      assert.ok(cuts > 10);
    });

  it('says that writes have bypassed a trigger', async () => {
    await record(TABLE);
    await run((sql) => /^CREATE .*TRIGGER `?later/.test(sql));
    await run();
    assert.match(await said(), /trigger `later` was missing until/);
    assert.doesNotMatch(await said(), /trigger `first` was missing/);
  });

  it('only puts the triggers back if it is stopped before the rename', async () => {
    await record(TABLE);
    await run((sql) => sql.startsWith('RENAME'));
    await withRecord((it) => it.write({ stop: true }));
    assert.deepEqual(await run(), { isStopped: true, keepsScratch: false });
    await assertState('0,0');
  });

  it('is completed although it is stopped after the rename', async () => {
    await record(TABLE);
    await run((sql) => /^CREATE .*TRIGGER `?first/.test(sql));
    await withRecord((it) => it.write({ stop: true }));
    assert.deepEqual(await run(), { keepsScratch: false });
    await assertState('1,2');
  });

  it('replaces no table after an interruption of hours', async () => {
    await record(TABLE);
    await run((sql) => sql.startsWith('RENAME'));
    await age(2);
    assert.match((await run()).failure.message, /more than an hour/);
    await assertState('0,0');
  });

  const age = (hours) =>
    servers.live(`UPDATE radondb.table_restore SET written_at = written_at - ${hours * 3_600}`);

  it('does not copy again after an interruption of hours', async () => {
    await record(TABLE);
    await interruptCopy('t');
    await age(2);
    assert.match((await run()).failure.message, /could not work .* more than an hour/);
    await assertState('0,0');
  });

  it('only names the missing triggers of a forgotten swap, and repairs its foreign keys', async () => {
    await record(TABLE, { isRestricted: true });
    await run((sql) => /^CREATE .*TRIGGER `?later/.test(sql));
    await age(100);
    await withRecord((it) => it.write({ stop: true }));
    assert.match((await run()).failure.message, /not completed its swap.*more than a day/);
    assert.match(await said(), /`later` is missing. It was: CREATE.*NEW.v \+ 3.*is kept as/s);
    const found = (await servers.live(DEFINITIONS)).flat();
    assert.deepEqual(found.slice(0, 2), INTACT.slice(0, 2));
  });

  it('changes nothing once everything was in place', async () => {
    await record(TABLE);
    await run((sql) => sql.includes('AND NOT EXISTS'));
    await servers.live('DROP TRIGGER shop.later');
    assert.deepEqual(await run(), { keepsScratch: false });
    assert.ok(!(await servers.live(DEFINITIONS)).flat().includes('later 2 t'));
  });

  it('ends if its table has been dropped, so that the next restore can start', async () => {
    await record(TABLE, { isRestricted: true });
    await run((sql) => /^ALTER TABLE .* DROP CHECK `small_/.test(sql));
    await servers.live('DROP TABLE shop.child, shop.t');
    assert.match((await run()).failure.message, /not completed its swap.*1146/);
    assert.equal((await withRecord((it) => it.read('staged'))).staged, undefined);
  });

  it('still waits for the confirmation of a changed definition', async () => {
    await servers.live('ALTER TABLE shop.t ADD plan INT');
    await record(TABLE, { asks: true });
    const question = Buffer.from('"question"').toString('hex');
    await run((sql) => sql.includes(question));
    assert.equal(await run((sql) => sql.includes("'answer'")), null);
    const { state } = await withRecord((it) => it.read('state'));
    await withRecord((it) =>
      it.write({ answer: { question: state.value.question, isYes: false } }),
    );
    assert.equal((await run()).failure.message, 'Nothing was changed');
    await assertState('0,0');
  });

  it('asks once about a long pause, before it copies a row', async () => {
    const slowly = (sql) => (sql.startsWith('CREATE TABLE `t`') ? 6_000 : 0);
    for (const isYes of [false, true]) {
      await record(TABLE, { asks: true });
      const isAsking = (sql) => {
        assert.doesNotMatch(sql, /^(LOCK|INSERT)/);
        return sql.includes("'answer'");
      };
      assert.equal(await run(isAsking, [], slowly), null);
      const { question } = (await withRecord((it) => it.read('state'))).state.value;
      await withRecord((it) => it.write({ answer: { question, isYes } }));
      const end = await run(undefined, [], slowly);
      assert.equal(end.failure?.message, isYes ? undefined : 'Nothing was changed');
      assert.equal((await said()).match(/block reads and writes .* for about \d+ s/g).length, 1);
      await assertState(isYes ? '1,2' : '0,0');
    }
  });

  it('does not take dropped staging tables for a rename', async () => {
    await record(TABLE);
    await run((sql) => sql.startsWith('RENAME'));
    await servers.live('DROP DATABASE `radondb-restore-new`');
    assert.deepEqual(await run(), { keepsScratch: false });
    await assertState('1,2');
  });

  it('creates the remaining programs of a database', async () => {
    await servers.scratch(
      'CREATE VIEW shop.a AS SELECT 1 AS x',
      'CREATE VIEW shop.b AS TABLE shop.a',
    );
    await servers.live('DROP DATABASE shop');
    await record({ database: 'shop' }, { wanted: [wantedOf({ database: 'shop' })] });
    await run((sql) => /^CREATE .*VIEW `b`/.test(sql));
    assert.deepEqual(await run(), { keepsScratch: false });
    assert.deepEqual(await servers.live('TABLE shop.b'), [['1']]);
  });

  it('gives up its turn on a server that has gone silent, once another one is the primary', async () => {
    await record(TABLE);
    let primary = servers.target;
    const open = () => connectToPrimary(servers.definer(primary));
    await using turn = await Turn.take({ open, openDefiner: open }, {});
    // Like a lost node, a stopped server closes no connection.
    const { server } = servers.target.member;
    await freeze(server.pid);
    using _paused = { [Symbol.dispose]: () => process.kill(server.pid, 'SIGCONT') };
    turn.beat(String, () => {});
    await sleep(5_000);
    turn.requireHeld();
    primary = servers.source;
    const requireHeld = async () => turn.requireHeld();
    await eventually('the loss', () => requireHeld().catch(() => true));
  });

  it('does not repeat the first of several databases', async () => {
    await servers.scratch('CREATE DATABASE two', 'CREATE TABLE two.u (id INT KEY) SELECT 5 AS id');
    const wanted = wantedByDatabase({ table: ['shop.t', 'two.u'], suffix: '_old' });
    await record(TABLE, { wanted });
    await interruptCopy('u');
    assert.deepEqual(await run(), { keepsScratch: false });
    assert.deepEqual((await said()).match(/into `\w+`/g), ['into `shop_old`', 'into `two_old`']);
    assert.deepEqual(await servers.live('DROP DATABASE shop_old', 'TABLE two_old.u'), [['5']]);
  });

  it('fails after five interrupted copies', async () => {
    await record(TABLE);
    for (let at = 0; at < 5; at += 1) await interruptCopy('t');
    assert.match((await run()).failure.message, /interrupted 5 times/);
    await assertState('0,0');
  });

  it('hides its record from the application, and the rest of our schema from its account', async () => {
    await record(TABLE);
    const sessions = [
      [await connectToPrimary(servers.target.login), 'table_restore'],
      [await connectToPrimary(servers.definer(servers.target)), 'epoch'],
    ];
    for (const [session, table] of sessions)
      await assert.rejects(
        session.rows(`TABLE radondb.${table}`).finally(() => session.end()),
        { errno: 1142 },
      );
  });
});
