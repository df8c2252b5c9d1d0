/** Which tables are reported as changed by cascades that the binlog lacks. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { cascadeFindings } from '../../../agent/src/features/change-data-capture/unlogged-cascades.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { DEADLINE_MS, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf } from '../../support/mysql/statement.ts';

const USE = { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER };
const RULES = {
  deleted: 'ON DELETE CASCADE',
  kept: 'ON DELETE RESTRICT',
  nulled: 'ON DELETE SET NULL ON UPDATE CASCADE',
  plain: '',
  updated: 'ON UPDATE SET NULL',
};

for (const [series, mode, expected] of [
  ['8.4', 'OFF', 'shop.deleted, shop.nulled, shop.updated'],
  ['9.7', 'ON', 'shop.deleted, shop.nulled, shop.updated'],
  ['9.7', 'OFF', undefined],
] as const) {
  const { installation, skip } = await serverOfSeries(series);
  it(`on ${series} with innodb_native_foreign_keys=${mode}`, { skip }, async (t) => {
    const myCnf = [`loose_innodb_native_foreign_keys = ${mode}`];
    const sandbox = await openMysqldSandbox(installation, { myCnf });
    t.after(() => sandbox.close());
    const [member] = await sandbox.cluster(['a']);
    const admin = await adminOf(sandbox, member);
    const findings = () => member.server.sql.write(USE, cascadeFindings);
    await admin.query('CREATE TABLE shop.parent (id INT PRIMARY KEY)');
    assert.deepEqual(await findings(), []);
    for (const [name, rule] of Object.entries(RULES)) {
      const keys = ['a', 'b'].map((it) => `FOREIGN KEY (${it}) REFERENCES parent (id) ${rule}`);
      await admin.query(`CREATE TABLE shop.${name} (id INT PRIMARY KEY, a INT, b INT, ${keys})`);
    }
    const [finding] = await findings();
    assert.equal(finding?.message.match(/stale rows of (.*)\. Change/)[1], expected);
    admin.destroy();
  });
}
