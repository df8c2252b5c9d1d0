/**
 * Follows what `radondb undo` prints. Each refusal of lib/backup/src/undo and cli/src/undo has one of these first commands:
 *
 * - An undo with other options: conflicts of rows, unique values and foreign keys, and an unknown --auto-column.
 * - An undo of another selection: a period that is open, ends in the future or begins before the log; DDL or a
 *   rename before the changes; a set with statements or unknown GTIDs.
 * - The same undo: a plan that has changed, a race with another write, and a change of primary.
 * - Side tables: conflicts that cannot be skipped, and a partial undo of 0.4.0.
 * - A table restore: cascades, DDL, later DDL, XA, incomplete rows, an unsuitable table, and the limits.
 * - None: an unknown transaction, table or column, an empty selection, and a log that is missing.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { CURRENT_ROOT, FIFTH_RELEASE, releasedRoot } from '../../../compatibility/released.ts';
import { findArchived } from '../../../support/backup/restore-demo.ts';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { expectExit, inShell, type Printed } from '../../../support/cluster/printed-commands.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const ORIGINAL = '1,1,0 2,2,0 3,3,0';
const create = (name: string, more = ''): string[] => [
  `CREATE TABLE ${name} (id INT PRIMARY KEY, plan INT, logins INT${more})`,
  `INSERT INTO ${name} (id, plan, logins) VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0)`,
];
const childOf = (parent: string, name: string, rule = ''): string =>
  `CREATE TABLE ${name} (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES ${parent} (id) ${rule})`;

describe('the advice of radondb undo', { skip: 'reason' in found && found.reason }, () => {
  let demo: DemoCluster;
  let legacy: string;
  const use = (root: string): void => {
    demo.main = join(root, 'cli/src/main.ts');
  };
  /** @param isAdmin on the primary, past the proxy */
  const session = async (work, isAdmin = false) => {
    const { name, local } = await demo.primary();
    const client = await (isAdmin
      ? adminOf(demo, name, local.mysqlAddress)
      : connectMysql(await demo.login()));
    const query = async (sql) => (await client.query({ sql, rowsAsArray: true }))[0];
    try {
      await query('USE app');
      return await work(query);
    } finally {
      client.destroy();
    }
  };
  /** @returns the options that select the statements by their period, and by their GTIDs */
  const logged = (statements: string[], isAdmin = false) =>
    session(async (query) => {
      const now = `SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%T.%fZ'), @@GLOBAL.gtid_executed`;
      const [[since, earlier]] = await query(now);
      for (const statement of statements) await query(statement);
      const [[until, later]] = await query(now);
      const [[gtids]] = await query(`SELECT GTID_SUBTRACT('${later}', '${earlier}')`);
      return { since, gtids, period: `--since ${since} --until ${until}`, set: `--gtid ${gtids}` };
    }, isAdmin);
  const run = (...statements: string[]) => logged(statements);
  const rows = (from: string, columns = '*'): Promise<string> =>
    session(async (query) =>
      (await query(`SELECT ${columns} FROM ${from}`)).map(String).toSorted().join(' '),
    );
  const line = (args: string): string => `radondb undo demo ${args} --data ${demo.data}`;
  const undo = (code: number, args: string) => expectExit(demo, code, line(args));
  const follow = ({ commands }: Printed, code = 0) => expectExit(demo, code, commands[0]);
  const refused = async (args: string, cause: RegExp): Promise<Printed> => {
    const printed = await undo(1, args);
    assert.match(printed.text, cause);
    return printed;
  };
  const sideTable = ({ text }: Printed): string => /app\.\w+_before_\d+/.exec(text)[0];

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    use(await releasedRoot(FIFTH_RELEASE));
    await demo.ok('up', '--detach', '--timeout', '220s');
    await run(...create('old'));
    ({ set: legacy } = await run('UPDATE old SET plan = 0'));
    await run('UPDATE old SET plan = 7 WHERE id = 2');
    await demo.ok('undo', 'demo', ...legacy.split(' '), '--merge', '--skip-conflicts');
    use(CURRENT_ROOT);
  });
  after(() => demo?.close());

  describe('with current agents', () => {
    before(async () => {
      await demo.ok('down');
      await demo.ok('up', '--detach', '--timeout', '220s');
      await demo.ok('backup', 'create', 'demo', '--no-verify');
    });

    it('offers side tables for the rows that 0.4.0 has skipped', async () => {
      const copied = await follow(await refused(legacy, /already partly undone/));
      assert.deepEqual(
        [await rows(sideTable(copied)), await rows('old')],
        [ORIGINAL, '1,1,0 2,7,0 3,3,0'],
      );
    });

    it('names the timestamp of an ORM, also after its rows were skipped', async () => {
      await run(...create('person', ", updated_at DATETIME DEFAULT '2020-01-01'"));
      const accident = async (year: number) => {
        const { period } = await run(`UPDATE person SET plan = 0, updated_at = '${year}-01-01'`);
        await run(
          `UPDATE person SET logins = logins + 1, updated_at = '${year}-02-01' WHERE id < 3`,
        );
        return `--table app.person --column plan ${period}`;
      };
      const counted = /COLUMN +ROWS\napp\.person +updated_at +2\n/;
      await follow(await refused(`${await accident(2021)} --merge`, counted));
      await follow(await refused(await accident(2022), counted));
      const skipping = `${await accident(2023)} --merge --skip-conflicts`;
      await undo(0, skipping);
      assert.equal(await rows('person', 'plan'), '0 0 3');
      await follow(await refused(skipping, /every row has a conflict/));
      assert.equal(await rows('person', 'id, plan, logins'), '1,1,3 2,2,3 3,3,0');
      assert.match((await undo(0, skipping)).text, /was already undone/);
    });

    it('advises a merge, and skips only the rows that a merge cannot save', async () => {
      await run(...create('merged'));
      const first = await run('UPDATE merged SET plan = 0');
      await run('UPDATE merged SET logins = 1');
      await follow(await refused(first.set, /3 of its rows/));
      const second = await run('UPDATE merged SET plan = 0');
      await run('UPDATE merged SET logins = 2', 'UPDATE merged SET plan = 7 WHERE id = 2');
      await follow(await refused(second.set, /rows that still have a conflict/));
      assert.equal(await rows('merged'), '1,1,2 2,7,2 3,3,2');
      const third = await run('UPDATE merged SET plan = 0');
      await follow(await refused(`${third.set} --merge --auto-column typo`, /column `typo`/));
      assert.equal(await rows('merged'), '1,1,2 2,7,2 3,3,2');
    });

    it('ends a dry run with the same selection, in fixed times and quoted', async () => {
      const [table, column] = ["`it's $a.b`", '`a "b" c`'];
      await run(...create(table, `, ${column} INT DEFAULT 0`));
      const { since } = await run(`UPDATE ${table} SET ${column} = 1`);
      const names = `--table 'app.\`it'\\''s $a.b\`' --column 'a "b" c'`;
      const open = await undo(2, `${names} --since ${since}`);
      const age = 60 + Math.ceil((Date.now() - Date.parse(since)) / 1_000);
      const plans = [await follow(open), await undo(0, `${names} --since ${age}s --dry-run`)];
      await run(
        `INSERT INTO ${table} VALUES (4, 4, 0, 0)`,
        `UPDATE ${table} SET ${column} = 5 WHERE id = 4`,
      );
      for (const [{ text, commands }, outcome] of [
        [plans[1], /Reverted 3 row changes/],
        [plans[0], /already undone/],
      ] as const) {
        assert.ok(text.endsWith(`${commands.at(-1)}\n`), text);
        assert.match((await expectExit(demo, 0, commands.at(-1))).text, outcome);
      }
      assert.equal(await rows(table, column), '0 0 0 5');
    });

    it('selects every table and column that is named', async () => {
      await run(...create('invoice'), ...create('refund'));
      const { period } = await run('UPDATE invoice SET plan = 0', 'UPDATE refund SET logins = 9');
      await undo(
        0,
        `--table app.invoice --table app.refund --column plan --column logins ${period}`,
      );
      assert.deepEqual([await rows('invoice'), await rows('refund')], [ORIGINAL, ORIGINAL]);
    });

    it('says before the question that it deletes the payments, and offers to keep them', async () => {
      await run(...create('buyer'), childOf('buyer', 'payment'));
      const { period } = await run(
        'BEGIN',
        'UPDATE buyer SET plan = 0, logins = 1',
        'INSERT INTO payment VALUES (1, 1), (2, 2)',
        'COMMIT',
      );
      const selection = `--table app.buyer --column plan ${period} --merge`;
      const asked = await inShell(demo, line(selection), async () => 'n');
      assert.match(
        asked.text,
        /deletes 2 rows of app\.payment\nWarning: .* app\.buyer\.logins, app\.payment, .*\[y\/N\]/s,
      );
      await follow(asked);
      assert.deepEqual(
        [await rows('buyer'), await rows('payment')],
        ['1,1,1 2,2,1 3,3,1', '1,1 2,2'],
      );
      await undo(0, selection);
      assert.deepEqual([await rows('buyer'), await rows('payment')], [ORIGINAL, '']);
    });

    it('offers to revert only the deletes of a purge', async () => {
      await run(...create('orders'));
      const { period } = await run(
        'DELETE FROM orders WHERE id = 1',
        'INSERT INTO orders VALUES (4, 4, 0)',
        'DELETE FROM orders WHERE id = 2',
      );
      const plan = await undo(0, `--table app.orders ${period} --dry-run`);
      assert.match(plan.text, /deletes 1 row of app\.orders\n +brings back 2 rows of app\.orders/);
      await follow(await follow(plan));
      assert.equal(await rows('orders'), `${ORIGINAL} 4,4,0`);
    });

    it('keeps the lines of a bill that it skips', async () => {
      await run('CREATE TABLE bill (id INT PRIMARY KEY, paid INT)', childOf('bill', 'line'));
      const { set } = await run(
        'INSERT INTO bill VALUES (1, 0), (2, 0)',
        'INSERT INTO line VALUES (1, 1), (2, 1), (3, 2)',
      );
      await run('UPDATE bill SET paid = 1 WHERE id = 1');
      const plan = await follow(await refused(`${set} --dry-run`, /1 of its rows/));
      assert.match(plan.text, /deletes 1 row of app\.line\n3 rows with conflicts/);
      const { text } = await follow(plan);
      assert.deepEqual(
        [
          await rows('bill'),
          await rows('line'),
          await rows(/app\.line_skipped_after_\d+/.exec(text)[0]),
        ],
        ['1,1', '1,1 2,1', '1,1 2,1'],
      );
    });

    it('skips a taken unique value, and a parent with a new child', async () => {
      await run(...create('taken', ', UNIQUE (plan)'), childOf('taken', 'adopted'));
      const update = await run('UPDATE taken SET plan = plan + 10');
      await run('INSERT INTO taken VALUES (9, 1, 0)');
      await follow(await refused(update.set, /taken a unique value/));
      const insert = await run('INSERT INTO taken VALUES (4, 4, 0), (5, 5, 0)');
      await run('INSERT INTO adopted VALUES (1, 4)');
      await follow(await refused(insert.set, /without a parent row/));
      assert.equal(await rows('taken', 'id, plan'), '1,11 2,2 3,3 4,4 9,1');
    });

    for (const [index, [cause, ...later]] of (
      [
        [/3 of its rows/, 'UPDATE @ SET plan = 7'],
        [/violate a constraint/, 'ALTER TABLE @ ADD CHECK (plan > 5)'],
      ] as const
    ).entries())
      it(`offers side tables where skipping cannot help: ${cause.source}`, async () => {
        const table = `stuck${index}`;
        await run(...create(table));
        const { set } = await run(`UPDATE ${table} SET plan = 9`);
        await run(...later.map((it) => it.replace('@', table)));
        assert.equal(await rows(sideTable(await follow(await refused(set, cause)))), ORIGINAL);
      });

    it('accepts a migration before the damage, or starts after it', async () => {
      for (const [table, migration, cause] of [
        ['appended', 'ALTER TABLE appended ADD note INT', null],
        ['shifted', 'ALTER TABLE shifted ADD note INT FIRST', /may have moved its columns/],
        ['mistaken', 'ALTER TABLE mistaken ADD note INT AFTER id', /ALTER statement/],
        ['renamed', 'RENAME TABLE former TO renamed', /renamed `app`.`former`/],
      ] as const) {
        const name = table === 'renamed' ? 'former' : table;
        await run(...create(name, table === 'shifted' ? ', extra INT' : ''));
        const { period } = await run(
          `UPDATE ${name} SET ${table === 'shifted' ? 'extra' : 'logins'} = 1`,
          migration,
          `UPDATE ${table} SET plan = 0`,
        );
        const selection = `--table app.${table} --column plan ${period} --merge`;
        await (cause ? follow(await refused(selection, cause)) : undo(0, selection));
        assert.equal(await rows(table, 'id, plan'), '1,1 2,2 3,3', table);
      }
    });

    it('corrects a period in the future, and a set with DDL or unknown transactions', async () => {
      await run(...create('fixed'));
      const damage = 'UPDATE fixed SET plan = plan + 1';
      const { since } = await run(damage);
      await follow(
        await refused(
          `--table app.fixed --since ${since} --until 2099-01-01T00:00:00Z`,
          /in the future/,
        ),
      );
      await follow(
        await refused(
          (await run(damage, 'CREATE TABLE extra (id INT PRIMARY KEY)', damage)).set,
          /is DDL/,
        ),
      );
      await follow(await refused(`${(await run(damage)).set}-999999`, /no such transaction as/));
      assert.equal(await rows('fixed'), ORIGINAL);
    });

    it('refuses a plan that has changed since the question', async () => {
      await run(...create('twice'));
      const first = await run('UPDATE twice SET plan = 0 WHERE id = 1');
      const second = await run('UPDATE twice SET plan = 0 WHERE id = 2');
      const asked = await inShell(demo, line(`${first.set} ${second.set}`), async () => {
        await undo(0, first.set);
        return 'y';
      });
      assert.match(asked.text, /the confirmed plan had 2/);
      await follow(asked);
      assert.equal(await rows('twice'), ORIGINAL);
    });

    it('prints no command where none can help', async () => {
      for (const [selection, cause] of [
        ['--gtid 3e11fa47-71ca-11e1-9e33-c80aa9429562:1', /no such transaction/],
        ['--table app.missing --since 2s --until 1s', /does not exist/],
        ['--table app.old --column missing --since 2s --until 1s', /no stored column/],
        ['--table mysql.user --since 2s --until 1s', /system table/],
        ['--table app.old --since 2s --until 1s', /no transaction/],
      ] as const)
        assert.deepEqual((await refused(selection, cause)).commands, []);
    });

    it('prints a restore for the rows that a cascade deleted from the named table', async () => {
      await run(
        ...create('topic'),
        childOf('topic', 'reply', 'ON DELETE CASCADE'),
        'INSERT INTO reply VALUES (1, 1), (2, 2), (3, 3)',
      );
      const { period } = await run(
        'DELETE FROM topic WHERE id = 1',
        'DELETE FROM reply WHERE id = 2',
      );
      await run('CREATE TABLE marker (id INT PRIMARY KEY)');
      await findArchived(demo, 'marker');
      const refusal = await refused(`--table app.reply ${period}`, /cascades to `app`.`reply`/);
      await follow(refusal);
      assert.deepEqual([await rows('reply_before'), await rows('reply')], ['1,1 2,2 3,3', '3,3']);
      const { text } = await expectExit(demo, 0, refusal.commands[1]);
      assert.match(text, /does not include the rows that cascades/);
      assert.equal(await rows('reply'), '2,2 3,3');
    });

    it('prints the same form of restore for the other causes', async () => {
      const update = 'UPDATE @ SET plan = 0';
      const cases: [RegExp, string[], string[]?][] = [
        [/is DDL/, ['TRUNCATE @']],
        [/a later ALTER/, [update], ['ALTER TABLE @ DROP logins']],
        [/XA transaction/, ["XA START 'x'", update, "XA END 'x'", "XA COMMIT 'x' ONE PHASE"]],
        [/binlog_row_image/, ["SET binlog_row_image = 'MINIMAL'", update]],
        [
          /are incomplete/,
          [update],
          ["SET binlog_row_image = 'MINIMAL'", 'UPDATE @ SET logins = 1'],
        ],
        [/more than 16 MiB/, ["UPDATE @ SET large = REPEAT('x', 17000000) WHERE id = 1"]],
      ];
      for (const [index, [cause, accident, later = []]] of cases.entries()) {
        const table = `lost${index}`;
        const on = (statements: string[]) =>
          logged(
            statements.map((it) => it.replace('@', table)),
            true,
          );
        await run(...create(table, ', large LONGBLOB'));
        const { set, gtids } = await on(accident);
        await on(later);
        assert.deepEqual((await refused(`${set} --merge`, cause)).commands, [
          `radondb restore demo --table app.${table} --before-gtid ${gtids} --as ${table}_before --data ${demo.data}`,
        ]);
      }
    });

    it('prints the command again if the primary dies meanwhile', async () => {
      await run(...create('retried'));
      const { period } = await run('DELETE FROM retried');
      const { primary } = await demo.status();
      const interrupted = await session(async (query) => {
        await query('BEGIN');
        await query('INSERT INTO retried VALUES (1, 0, 0)');
        const ended = refused(`--table app.retried ${period}`, /safe to run the command again/);
        await demo.eventually(
          'the undo waits',
          async () => (await query('TABLE performance_schema.data_lock_waits')).length > 0,
        );
        process.kill((await demo.member(primary)).local.mysqldPid, 'SIGKILL');
        return await ended;
      }, true);
      await demo.eventually(
        'another primary',
        async () => ![undefined, primary].includes((await demo.status()).primary),
      );
      await demo.whole();
      await follow(interrupted);
      assert.equal(await rows('retried'), ORIGINAL);
      await demo.ok('verify', 'demo');
    });

    it('starts a period at the oldest transaction that can be read', async () => {
      await run(...create('recent'));
      await session(async (query) => {
        await query('FLUSH BINARY LOGS');
        await demo.eventually('the purge', async () => {
          await query(`PURGE BINARY LOGS TO '${(await query('SHOW BINARY LOG STATUS'))[0][0]}'`);
          return (await query('SHOW BINARY LOGS')).length === 1;
        });
      }, true);
      const { period } = await run('DELETE FROM recent');
      // Without its Secret, the archive cannot be read.
      const selection = `--table app.recent --identity-secret missing ${period.replace(/--since \S+/, '--since 1h')}`;
      await follow(await refused(selection, /begins before the oldest transaction/));
      assert.equal(await rows('recent'), ORIGINAL);
    });
  });
});
