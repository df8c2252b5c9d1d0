import assert from 'node:assert/strict';
import path from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { EventReconciler } from '../../../agent/src/features/events/event-reconciler.ts';
import { readKnownStates } from '../../../agent/src/features/events/event-store.ts';
import { loggedStatements } from '../../../agent/src/features/events/logged-statements.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const USE = { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER };
const DAILY = 'ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 HOUR';

describe('scheduled events', { skip: 'reason' in found && found.reason }, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  before(async () => {
    sandbox = await openMysqldSandbox(found.installation);
    [primary, replica] = await sandbox.cluster(['one', 'two']);
  });
  afterEach(async () => await asOwner('DROP DATABASE shop', 'CREATE DATABASE shop'));
  after(async () => await sandbox?.close());

  async function asOwner(...statements) {
    const { user, password } = sandbox.credentials.application;
    const client = await primary.client(user, password);
    for (const statement of ['USE shop', ...statements]) await client.query(statement);
    await client.end();
  }
  const rows = async (sql) => await primary.server.sql.rows('test', sql);
  const statuses = async () =>
    Object.fromEntries(
      (await rows('SELECT EVENT_NAME, STATUS FROM information_schema.EVENTS')).map(Object.values),
    );
  async function changePrimary() {
    await primary.server.sql.shut(DEADLINE_MS);
    assert.ok(await primary.server.sql.denyWrites(DEADLINE_MS));
    const { executed } = await primary.server.sql.content();
    assert.ok(await replica.server.sql.waitExecuted(executed, USE));
    [primary, replica] = [replica, primary];
    await primary.server.sql.resetReplica();
    await primary.server.sql.configureSource(1);
    await replica.server.sql.follow(primary.source, { acknowledge: true });
    await primary.server.sql.open();
  }
  /** One round on the primary, with only the named sources beside the record. */
  const reconcile = async ({ log = false, members = false } = {}) =>
    await new EventReconciler({
      read: (work) => primary.server.sql.write(USE, work),
      write: (work) => primary.server.sql.write(USE, work),
      loggedStatements: () =>
        log ? loggedStatements(path.join(primary.directory, 'mysql'), NEVER) : [],
      askMembers: async () =>
        members ? [await replica.server.sql.write(USE, readKnownStates)] : [],
    }).reconcile();
  async function record() {
    await delay(2_000);
    assert.deepEqual(await reconcile({ log: true }), []);
  }
  const createAll = async () =>
    await asOwner(
      `CREATE EVENT active ${DAILY} DO DO 1`,
      `CREATE EVENT parked ${DAILY} DISABLE DO DO 1`,
    );
  const ALL = { active: 'ENABLED', parked: 'DISABLED' };

  it('are not recorded in a cluster that has none', async () => {
    const { executed } = await primary.server.sql.content();
    await reconcile();
    assert.equal(String((await primary.server.sql.content()).executed), String(executed));
  });

  it('keep their recorded status and their definition through changes of primary', async () => {
    await createAll();
    await asOwner(
      "SET sql_mode='ANSI_QUOTES', time_zone='+05:00'",
      `CREATE EVENT "it's \`ödd\`" ${DAILY} DISABLE ON REPLICA DO DO 1`,
      `CREATE EVENT zoned ${DAILY} COMMENT 'kept' DO DO 1`,
      'SET NAMES latin1 COLLATE latin1_german1_ci',
      `CREATE EVENT größe ${DAILY} DO DO 'ä'`,
      'SET NAMES utf8mb3 COLLATE utf8mb3_bin',
      `CREATE EVENT exact ${DAILY} DO DO 'a' = 'A'`,
    );
    const definitions = `SELECT EVENT_NAME, STATUS, DEFINER, SQL_MODE, TIME_ZONE, STARTS, EVENT_COMMENT,
      CHARACTER_SET_CLIENT, COLLATION_CONNECTION, EVENT_DEFINITION FROM information_schema.EVENTS ORDER BY EVENT_NAME`;
    const expected = await rows(definitions);
    for (let change = 0; change < 2; change += 1) {
      await record();
      await changePrimary();
      assert.deepEqual(await reconcile(), []);
      assert.deepEqual(await rows(definitions), expected);
    }
  });

  it('keep a status that was set too recently to be recorded', async () => {
    await createAll();
    await asOwner(`CREATE EVENT a ${DAILY} DISABLE DO DO 1`, `CREATE EVENT b ${DAILY} DO DO 1`);
    await record();
    await asOwner(
      'alter event ACTIVE disable',
      'ALTER EVENT shop.parked ENABLE',
      'ALTER EVENT a RENAME TO renamed',
      "ALTER EVENT b COMMENT 'DISABLE'",
      `CREATE EVENT IF NOT EXISTS parked ${DAILY} DISABLE DO DO 1`,
      `/*!50106 CREATE*/ /*!50106 EVENT dumped ${DAILY} DISABLE DO DO 1 */`,
    );
    const expected = await statuses();
    for (let change = 0; change < 2; change += 1) {
      await changePrimary();
      assert.deepEqual(await reconcile({ log: true }), []);
      assert.deepEqual(await statuses(), expected);
    }
  });

  it('that have no record and are not in the binary log wait for the previous primary', async () => {
    await createAll();
    await changePrimary();
    const waiting = await reconcile();
    assert.deepEqual(waiting.map(({ name }) => name).sort(), ['active', 'parked']);
    assert.ok(!Object.values(await statuses()).includes('ENABLED'));
    assert.deepEqual(await reconcile({ members: true }), []);
    assert.deepEqual(await statuses(), ALL);
  });

  it('run on the new primary if they are enabled, and not again if they have completed', async () => {
    await asOwner(
      'CREATE TABLE runs (id INT AUTO_INCREMENT PRIMARY KEY, event TEXT, server INT)',
      ...[
        ['ticks', 'EVERY 1 SECOND'],
        ['parked', 'EVERY 1 SECOND DISABLE'],
        ['once', 'AT NOW() + INTERVAL 4 SECOND ON COMPLETION PRESERVE'],
      ].map(
        ([name, schedule]) =>
          `CREATE EVENT ${name} ON SCHEDULE ${schedule} DO INSERT INTO runs VALUES (NULL, '${name}', @@server_id)`,
      ),
    );
    await record();
    await eventually('once has run', async () => (await statuses()).once === 'DISABLED');
    await reconcile();
    await record();
    await changePrimary();
    assert.deepEqual(await reconcile(), []);
    const here = 'SELECT event FROM shop.runs WHERE server = @@server_id';
    await eventually('ticks runs twice', async () => (await rows(here)).length >= 2);
    assert.deepEqual(new Set((await rows(here)).map(({ event }) => event)), new Set(['ticks']));
    const [{ scheduler }] = await replica.server.sql.rows(
      'test',
      'SELECT @@event_scheduler AS scheduler',
    );
    assert.equal(scheduler, 'OFF');
  });

  it('lose their record when they are dropped', async () => {
    await reconcile();
    assert.deepEqual(await rows('SELECT * FROM radondb.event_status'), []);
  });
});
