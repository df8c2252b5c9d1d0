/** An undo leaves the indexes on computed values right, on the primary and on a replica. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { openUndoServer } from '../../support/backup/undo-server.ts';
import { eventually, findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import { stateOf, ZONED } from '../../support/workloads/odd-schemas.ts';

const mysqld = await findRealMysqld();
const TABLES = ['in_virtual', 'in_stored', 'in_index', 'in_check', 'in_chain'];

describe('an undo', { skip: 'reason' in mysqld && mysqld.reason }, () => {
  let server: Awaited<ReturnType<typeof openUndoServer>>;
  let replica: typeof server.sql;
  before(async () => {
    server = await openUndoServer(mysqld.installation);
    const member = await server.addReplica();
    await eventually('the replica has the schema', () =>
      server.connect(member).then(
        (it) => (replica = it),
        () => null,
      ),
    );
  });
  after(() => server?.close());

  const prepare = async (setting: string, statements: string[]) => {
    for (const session of [server.sql, replica])
      await session.run(
        `SET GLOBAL time_zone = DEFAULT, GLOBAL sql_mode = DEFAULT, GLOBAL ${setting}`,
      );
    await server.run('DROP DATABASE IF EXISTS zoned', 'CREATE DATABASE zoned', 'USE zoned');
    await server.run('SET time_zone = DEFAULT, sql_mode = DEFAULT', ...statements);
  };
  const read = async (session) => {
    await session.run(`DO WAIT_FOR_EXECUTED_GTID_SET('${await server.executed()}', 30)`);
    await session.run('SET time_zone = DEFAULT');
    return await stateOf((sql) => session.records(sql), 'zoned');
  };
  const assertUndoes = async (change: string, options = {}) => {
    const expected = await read(server.sql);
    const gtid = await server.run('SET sql_mode = DEFAULT', `${change} WHERE NOW()`);
    // The replica's applier is left in another zone.
    await server.run("SET time_zone = '-11:00'", 'UPDATE radondb.epoch SET written_at = NOW(6)');
    const { outcome, cause } = await server.undo(gtid, { options });
    assert.equal(outcome, 'undone', `${change}: ${cause}`);
    assert.deepEqual(await read(server.sql), expected, change);
    assert.deepEqual(await read(replica), expected, `${change}, on the replica`);
  };

  for (const zone of ['+08:00', 'Europe/Berlin'])
    it(`keeps what is computed in ${zone}`, async () => {
      const logged = ZONED.map((it) =>
        it.replace(/VALUES \((0|1729989000)/, 'VALUES ((SELECT $1 WHERE NOW())'),
      );
      await prepare(`time_zone = '${zone}'`, logged);
      for (const table of TABLES) {
        await assertUndoes(`DELETE FROM ${table}`);
        await assertUndoes(`UPDATE ${table} SET at = at + INTERVAL 25 HOUR`, { merge: true });
      }
      await assertUndoes('DELETE FROM from_number');
    });

  it('computes in the SQL mode of the server', async () => {
    await prepare("sql_mode = 'TIME_TRUNCATE_FRACTIONAL'", [
      'CREATE TABLE t (id INT PRIMARY KEY, a TIME(3), v TIME AS (a), KEY (v))',
      "INSERT INTO t (id, a) VALUES (1, '10:00:00.9')",
    ]);
    await assertUndoes('DELETE FROM t');
    await prepare("sql_mode = ''", [
      'CREATE TABLE t (id INT PRIMARY KEY, s CHAR(10), v DATE AS (CAST(s AS DATE)), KEY (v))',
      "INSERT INTO t (id, s) VALUES (1, '2024-02-30')",
    ]);
    await assertUndoes('DELETE FROM t');
  });
});
