/** A bad release under load, and a cascading DELETE, repaired as docs/guides/undo.md says. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import { runRelease } from '../../../support/backup/bad-release.ts';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const ROWS = 2_000;
const GUIDE = new URL('../../../../docs/guides/undo.md', import.meta.url);

describe('radondb undo after larger accidents', { skip: 'reason' in found && found.reason }, () => {
  let demo = null;
  const undo = async (code, ...args): Promise<string> => {
    const { out, err, ...ended } = await demo.run('undo', 'demo', ...args);
    assert.equal(ended.code, code, out + err);
    return out + err;
  };
  /** The arguments of the first such command in the output. */
  const printed = (command, output): string[] =>
    new RegExp(` ${command} demo (.*)`).exec(output)[1].replaceAll("'", '').split(' ');

  before(async () => {
    demo = new DemoCluster();
    await startWithBackup(demo, { backup: { automatic: false } });
  });
  after(() => demo?.close());

  it('reverts one column of 5,000 transactions while others write the same rows', async (t) => {
    await demo.sql(`CREATE TABLE person (id INT PRIMARY KEY, plan INT, logins INT, at TIMESTAMP(6) NULL ON UPDATE NOW(6));
      SET cte_max_recursion_depth = ${ROWS};
      INSERT INTO person WITH RECURSIVE n AS (SELECT 0 i UNION ALL SELECT i + 1 FROM n WHERE i < ${ROWS - 1}) SELECT i, i, 0, NULL FROM n`);
    const login = await demo.login();
    const logins = Array.from({ length: ROWS }, () => 0);
    const writers = [7, 13, 31].map(
      (stride) =>
        new SteadyWriter({
          connect: () => connectMysql(login),
          write: async (client, n) => {
            const id = (n * stride) % ROWS;
            await client.query(`UPDATE person SET logins = logins + 1 WHERE id = ${id}`);
            logins[id] += 1;
          },
          pauseMs: 5,
        }),
    );
    const stop = () => Promise.all(writers.map((it) => it.close()));
    t.after(stop);
    const period = await runRelease(login, 5_000, (n) => [
      `UPDATE person SET plan = ${-1 - n} WHERE id = ${n % ROWS}`,
    ]);
    const merge = printed(
      'undo',
      await undo(1, '--table', 'app.person', '--column', 'plan', ...period),
    );
    assert.match(await undo(0, ...merge, '--dry-run'), /5,000 transactions:.* plan, at\n/s);
    const output = await undo(0, ...merge);
    assert.match(output, /Reverted 5,000 row changes in 1 table/);
    assert.match(await undo(0, ...merge), /was already undone/);
    await stop();
    t.diagnostic(`${output}${logins.reduce((a, b) => a + b)} other writes`);
    assert.deepEqual(
      writers.flatMap((it) => [...it.errors]),
      [],
    );
    assert.equal(
      await demo.sql('SELECT plan, logins FROM person ORDER BY id'),
      logins.map((count, id) => `${id}\t${count}`).join('\n'),
    );
    await demo.whole();
    await demo.ok('verify', 'demo');
  });

  it('prints one restore for a cascade, which also replays that undo', async (t) => {
    const child = (name, parent, rule) =>
      `CREATE TABLE ${name} (id INT PRIMARY KEY, ${parent}_id INT, FOREIGN KEY (${parent}_id) REFERENCES app.${parent} (id) ON DELETE ${rule});
       INSERT INTO ${name} VALUES (1, 1), (2, 2), (3, 3);`;
    await demo.sql(`CREATE DATABASE stock; CREATE TABLE customer (id INT PRIMARY KEY); INSERT INTO customer VALUES (1), (2), (3);
      ${child('purchase', 'customer', 'CASCADE')} ${child('review', 'customer', 'SET NULL')}
      ${child('line_item', 'purchase', 'CASCADE')} ${child('stock.pick', 'line_item', 'CASCADE')}`);
    const gtid = await demo.sql(
      'SET @before = @@gtid_executed; DELETE FROM customer WHERE id < 3; SELECT GTID_SUBTRACT(@@gtid_executed, @before)',
    );
    await demo.sql(
      'DELETE FROM purchase; INSERT INTO purchase VALUES (4, 3); CREATE TABLE marker (id INT PRIMARY KEY)',
    );
    await findArchived(demo, 'marker');
    const refusal = await undo(1, '--gtid', gtid);
    const { code, out, err } = await demo.run(
      'restore',
      'demo',
      ...printed('restore', refusal),
      '--table',
      'app.person',
    );
    t.diagnostic(refusal + err + out);
    assert.equal(code, 0, err);
    assert.equal(err.match(/Restored up to/g).length, 1, 'both schemas come from one restore');
    const number = gtid.split(':').at(-1);
    assert.equal(
      await demo.sql(`TABLE app_before_${number}.person`),
      await demo.sql('TABLE person'),
    );
    assert.equal(await demo.sql(`SELECT COUNT(*) FROM stock_before_${number}.pick`), '3');
    assert.match(await undo(0, '--gtid', gtid, '--side-tables'), /does not include .* stock\.pick/);
    const [merge] = /START TRANSACTION;[^`]*/.exec(await readFile(GUIDE, 'utf8'));
    await demo.sql(merge.replaceAll('_19', `_${number}`));
    const content = await demo.sql('TABLE customer; TABLE purchase; TABLE line_item; TABLE review');
    assert.equal(
      content.replaceAll('\t', ',').replaceAll('\n', ' '),
      '1 2 3 1,1 2,2 4,3 1,1 2,2 1,1 2,2 3,3',
    );
  });
});
