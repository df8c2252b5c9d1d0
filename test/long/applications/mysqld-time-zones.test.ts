/** The time zone tables and the tables of admission, against a real mysqld. */
import assert from 'node:assert/strict';
import { appendFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { checkWorkable, NEW_IN_9, OPERATOR_VALUES, SQL_MODES } from '@radondb/api/my-cnf';
import {
  DEADLINE_MS,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

const real = await findRealMysqld();

describe('a real mysqld', { skip: real.reason ?? false }, () => {
  let sandbox: MysqldSandbox;
  let member: SandboxMember;
  const rows = (sql) => member.server.sql.rows('test', sql, { deadlineMs: DEADLINE_MS });
  const restart = async () => {
    await member.server.stop(DEADLINE_MS);
    await member.server.start(NEVER);
  };

  before(async () => {
    sandbox = await openMysqldSandbox(real.installation);
    member = await sandbox.running('a');
  });
  after(async () => await sandbox?.close());

  it('converts as ICU does in every zone, and admission knows every name', async () => {
    for (const utc of ['1999-07-01 12:00:00', '2024-01-15 12:00:00', '2024-03-31 01:00:00']) {
      const zones = await rows(
        `SELECT Name AS name, CAST(CONVERT_TZ('${utc}', 'UTC', Name) AS CHAR) AS local FROM mysql.time_zone_name`,
      );
      assert.ok(zones.length > 500);
      for (const { name, local } of zones) {
        assert.deepEqual(checkWorkable({ default_time_zone: name }), [], name);
        assert.equal(local, new Date(`${utc}Z`).toLocaleString('sv', { timeZone: name }), name);
      }
    }
  });

  it('has loaded them without a GTID and stays read-only', async () => {
    const [row] = await rows('SELECT @@gtid_executed AS gtids, @@super_read_only AS closed');
    assert.deepEqual([row.gtids, Number(row.closed)], ['', 1]);
  });

  it('does not load them again at an ordinary restart', async () => {
    const berlin = "FROM mysql.time_zone_name WHERE Name = 'Europe/Berlin'";
    await member.server.sql.execute('test', 'SET GLOBAL super_read_only = OFF');
    await member.server.sql.execute('test', `DELETE ${berlin}`);
    await restart();
    assert.deepEqual(await rows(`SELECT Name ${berlin}`), []);
  });

  it('takes every SQL mode that admission accepts', async () => {
    await member.server.sql.setGlobals([
      { name: 'sql_mode', value: { kind: 'text', text: SQL_MODES.join(',') } },
    ]);
    assert.match((await rows('SELECT @@GLOBAL.sql_mode AS mode'))[0].mode, /TRADITIONAL/);
  });

  it("runs with the values that a spec may state as the operator's", async () => {
    const variables = await rows('SELECT * FROM performance_schema.global_variables');
    const values = new Map(variables.map((row) => [row.VARIABLE_NAME, row.VARIABLE_VALUE]));
    // The scheduler runs only on an open primary.
    for (const [name, value] of OPERATOR_VALUES)
      if (name !== 'port' && name !== 'event_scheduler' && values.has(name))
        assert.equal(values.get(name), value, name);
    if (real.installation.version.startsWith('8.4'))
      assert.deepEqual(
        [...NEW_IN_9].filter((name) => values.has(name)),
        [],
      );
  });

  it('starts data of an earlier release, which has no zones, in a named default zone', async () => {
    await member.server.sql.execute('test', 'SET GLOBAL super_read_only = OFF');
    await member.server.sql.execute('test', 'DELETE FROM mysql.time_zone_name');
    await rm(join(member.directory, 'mysql', 'radondb-time-zones'));
    await appendFile(member.config.mysqld.configFile, 'default_time_zone = Asia/Tokyo\n');
    for (const _ of ['loads the zones', 'finds them']) {
      await restart();
      assert.equal((await rows('SELECT @@GLOBAL.time_zone AS zone'))[0].zone, 'Asia/Tokyo');
    }
  });
});
