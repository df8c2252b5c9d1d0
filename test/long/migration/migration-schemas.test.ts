/** Selected and renamed schemas in the check, the copy, the lead's channel and the comparison. */
import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import { APPLIER, applierAccounts, readAccounts } from '@radondb/migration/accounts';
import { checkSource } from '@radondb/migration/check';
import { compareServers } from '@radondb/mysql/rows';
import { quoteName } from '@radondb/mysql/sql';
import { filterFailed } from '../../../agent/src/features/migration/schema-guard.ts';
import { createChannel } from '../../../agent/src/features/migration/source/channel.ts';
import { CrossingStatements } from '../../../agent/src/features/migration/source/crossing-statements.ts';
import { readDefinitionsStamp } from '../../../agent/src/features/migration/source/definitions-stamp.ts';
import { copySource } from '../../../lib/migration/src/load/copy-source.ts';
import {
  type BareServer,
  LIKE_A_MEMBER,
  startBareServer,
} from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { eventually, NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const newest = await serverOfSeries('9.7');
const ODD = "o'd`d_%\\é";
/** As a pattern, the name above would match this one. */
const SIMILAR = "o'd`dxyz\\é";
const SYSTEM = ['information_schema', 'mysql', 'performance_schema', 'sys'];
const RENAMED = { renameRadondbTo: 'new_data' };
const CLERK = "CREATE USER clerk IDENTIFIED WITH sha256_password BY 'Pass-w0rd'";
const filled = (schema) => [
  `CREATE DATABASE ${quoteName(schema)}`,
  `CREATE TABLE ${quoteName(schema, 't')} (id INT PRIMARY KEY)`,
  `INSERT INTO ${quoteName(schema, 't')} VALUES (1)`,
];

// Nothing is awaited below: the last hook runs as soon as no test is pending.
const sources = await Promise.all(
  (['5.7', '8.0', '8.4'] as const).map(async (series) => ({
    series,
    ...(await serverOfSeries(series)),
  })),
);
let target: BareServer;
after(() => target?.close());

const schemasOf = async (server) =>
  (await server.sql('SHOW DATABASES')).flat().filter((it) => !SYSTEM.includes(it));
const session = {
  execute: (sql) => target.sql(sql),
  rows: async (sql) => {
    const [rows, fields] = await target.session.query(sql);
    return rows.map((row) => Object.fromEntries(fields.map(({ name }, at) => [name, row[at]])));
  },
};

for (const { series, installation, skip } of sources) {
  describe(`schemas of MySQL ${series}`, { skip: skip || newest.skip }, () => {
    let source: BareServer;
    let logins: Parameters<typeof compareServers>[0];
    before(async () => {
      target ??= await startBareServer(newest.installation, LIKE_A_MEMBER);
      source = await startBareServer(installation, ['--log-bin-trust-function-creators=ON']);
      logins = { source: await source.migrationAccount(), target: target.root };
    });
    after(() => source?.close());
    afterEach(async () => {
      await target.sql('SET GLOBAL super_read_only = OFF', 'STOP REPLICA');
      for (const server of [source, target]) {
        await server.sql('SET foreign_key_checks = 0', 'DROP USER IF EXISTS clerk');
        for (const it of await schemasOf(server))
          await server.sql(`DROP DATABASE ${quoteName(it)}`);
      }
      await source.sql('SET foreign_key_checks = 1');
      await target.forgetTransactions();
    });

    const findings = async (schemas) => {
      const check = await checkSource(logins.source, { series: '9.7', schemas });
      const found = check.findings.filter(({ reason }) => /Schema|Engine|Unreachable/.test(reason));
      return Object.fromEntries(found.map((it) => [`${it.severity} ${it.reason}`, it.objects]));
    };
    const differences = async (schemas) => {
      const result = await compareServers(logins, { signal: NEVER, schemas, catchUpSeconds: 5 });
      assert.deepEqual(result.skipped, []);
      return result.differences.map(({ name, detail }) => `${name} ${detail}`);
    };

    /** As the lead does it, beside a table that stands for the operator's own. */
    async function migrate(schemas) {
      const { gtids } = await copySource(logins, { signal: NEVER, schemas });
      const { accounts } = await readAccounts(logins.source, { schemas });
      const clerk = accounts.filter(({ user }) => user === 'clerk');
      const statements = [...clerk, ...applierAccounts(schemas)].flatMap((it) => it.statements);
      // It holds only the checkpoints of the copy.
      await target.sql('SET sql_log_bin = 0', 'DROP DATABASE radondb');
      await target.sql(...filled('radondb'), ...statements);
      await target.sql('SET sql_log_bin = 1', `SET GLOBAL gtid_purged = '${gtids}'`);
      await target.sql('SET GLOBAL super_read_only = ON');
      await createChannel(session, logins.source, '', schemas);
      const { user, password } = logins.source;
      await target.sql(`START REPLICA USER = '${user}' PASSWORD = '${password}'`);
    }

    /** @returns null once the target has caught up, or why its applier stays stopped */
    async function apply(schemas) {
      const gtids = await source.gtids();
      for (;;) {
        let isStopped = false;
        const hasEnded = async () => {
          const [[has, state]] = await target.sql(
            `SELECT GTID_SUBSET('${gtids}', @@gtid_executed), SERVICE_STATE FROM performance_schema.replication_applier_status`,
          );
          isStopped = state === 'OFF';
          return has === 1 || isStopped;
        };
        await eventually('the applier has caught up or stopped', hasEnded, 60_000);
        if (!isStopped) return null;
        const failed = await filterFailed(session, schemas, false);
        await target.sql("SET gtid_next = 'AUTOMATIC'");
        if (failed?.verdict !== 'filtered')
          return failed?.verdict ?? (await session.rows('SHOW REPLICA STATUS'))[0].Last_SQL_Errno;
        await target.sql('START REPLICA SQL_THREAD');
      }
    }

    it('checks only the selected schemas, and what they need from the others', async () => {
      await source.sql(
        ...['shop', 'logs', 'logs.old', 'radondb', 'new_data'].flatMap(filled),
        'CREATE TABLE logs.old (a INT) ENGINE = MyISAM',
        'CREATE TABLE shop.child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES logs.t (id))',
        'CREATE VIEW shop.v AS SELECT id FROM logs.t',
        'CREATE VIEW shop.alias AS SELECT logs.id FROM shop.t AS logs',
        'CREATE TRIGGER shop.note AFTER INSERT ON shop.t FOR EACH ROW DELETE FROM logs.t',
        'CREATE PROCEDURE radondb.alias() SELECT radondb.id FROM radondb.t AS radondb',
        "CREATE PROCEDURE radondb.dynamic() PREPARE s FROM 'TRUNCATE radondb.t'",
        "CREATE PROCEDURE radondb.text() SELECT 'radondb'",
      );
      assert.deepEqual(await findings(undefined), {
        'error SchemaReserved': ['t'],
        'error EngineUnsupported': ['logs.old (MyISAM)'],
      });
      assert.deepEqual(await findings({ include: ['new_data', 'Shop', 'sh%'] }), {
        'error SchemasMissing': ['Shop (the source has shop)', 'sh%'],
      });
      assert.deepEqual(await findings({ exclude: ['logs', 'scratch'], ...RENAMED }), {
        'error SchemaNamesOverlap': ['logs.old'],
        'error SchemaNameTaken': ['new_data'],
        'error SchemasNeeded': ['table shop.child (logs)', 'view shop.v (logs)'],
        'error SchemaNotRenamable': ['procedure radondb.alias', 'procedure radondb.dynamic'],
        'warning ExcludedSchemasMissing': ['scratch'],
        'warning ProgramsNeedSchemas': ['trigger shop.note (logs)'],
        'warning SchemaNameInStrings': ['procedure radondb.text'],
      });
    });

    for (const [schemas, expected] of [
      [{ include: ['shop', ODD] }, ['shop', ODD]],
      [{ exclude: ['Shop', 'radondb', ODD] }, ['shop', SIMILAR, 'later']],
    ])
      it(`copies, follows and compares ${JSON.stringify(schemas)}`, async () => {
        const all = ['shop', 'Shop', 'radondb', ODD, SIMILAR];
        await source.sql(
          ...all.flatMap(filled),
          'CREATE PROCEDURE Shop.old() DO 1',
          'CREATE EVENT Shop.old ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1',
          'CREATE TRIGGER Shop.old AFTER DELETE ON Shop.t FOR EACH ROW DO 1',
          CLERK,
          'GRANT SELECT ON Shop.t TO clerk',
          'GRANT SELECT ON shop.t TO clerk',
        );
        assert.deepEqual(await findings(schemas), {});
        await migrate(schemas);
        await source.sql(
          ...filled('later'),
          'BEGIN',
          ...all.map((it) => `INSERT INTO ${quoteName(it, 't')} VALUES (2)`),
          'COMMIT',
          'USE Shop',
          'ALTER TABLE t ADD c INT',
          'ALTER TABLE shop.t ADD c INT',
          'CREATE FUNCTION f() RETURNS INT RETURN 1',
          'CREATE FUNCTION shop.f() RETURNS INT RETURN 1',
          'CREATE VIEW v AS SELECT 1 AS a',
          ...['PROCEDURE', 'EVENT', 'TRIGGER'].map((kind) => `DROP ${kind} old`),
          'CREATE PROCEDURE radondb.p() DO 1',
          'GRANT ALL ON radondb.* TO clerk',
          'GRANT SUPER ON *.* TO clerk',
          'FLUSH PRIVILEGES',
          'DROP DATABASE radondb',
          'INSERT INTO shop.t VALUES (3, 3)',
        );
        assert.equal(await apply(schemas), null);
        assert.deepEqual((await schemasOf(target)).sort(), [...expected, 'radondb'].sort());
        assert.deepEqual(await differences(schemas), []);
        assert.deepEqual(await target.sql('SELECT id FROM shop.t'), [[1], [2], [3]]);
        assert.deepEqual(await target.sql('SELECT id FROM radondb.t'), [[1]]);
        assert.deepEqual(await target.sql("SHOW PROCEDURE STATUS WHERE Db = 'radondb'"), []);
        assert.deepEqual((await target.sql('SHOW GRANTS FOR clerk')).flat(), [
          'GRANT USAGE ON *.* TO `clerk`@`%`',
          'GRANT SELECT ON `shop`.`t` TO `clerk`@`%`',
        ]);
      });

    /** Migrates and compares. The result tells what the lead's checks have noticed since their last call. */
    async function verified(schemas) {
      await migrate(schemas);
      const alreadyEqual = {};
      const onEqual = (it) => Object.assign(alreadyEqual, it);
      await compareServers(logins, { signal: NEVER, schemas, onEqual });
      const stamp = () => readDefinitionsStamp(logins.source, schemas, NEVER);
      const earlier = await stamp();
      const crossings = new CrossingStatements();
      await crossings.hasNew(session.rows, schemas);
      return async (...statements) => {
        await source.sql(...statements);
        const failure = await apply(schemas);
        if (failure !== null) return { failure };
        const hasCrossed = await crossings.hasNew(session.rows, schemas);
        if ((await stamp()) === earlier) return { hasCrossed };
        const again = await compareServers(logins, { signal: NEVER, schemas, alreadyEqual });
        return { hasCrossed, differs: again.differences[0]?.name };
      };
    }

    it('notices a table that is swapped with one of an excluded schema', async () => {
      // The time at which a table was created has whole seconds.
      await source.sql(...filled('shop'), 'DO SLEEP(1)', ...filled('staging'));
      const noticed = await verified({ exclude: ['staging'] });
      const harmless = await noticed(
        'INSERT INTO staging.t VALUES (2)',
        'CREATE TABLE staging.u (a INT)',
        'RENAME TABLE staging.u TO staging.v',
        'ALTER TABLE staging.v ADD b INT',
      );
      assert.deepEqual(harmless, { hasCrossed: false });
      assert.deepEqual(await noticed('RENAME TABLE shop.t TO staging.old, staging.t TO shop.t'), {
        hasCrossed: true,
        differs: 'shop.t',
      });
    });

    it('notices a table that changes while it is in an excluded schema', async () => {
      await source.sql(...['shop', 'staging'].flatMap(filled), 'USE shop');
      const noticed = await verified({ exclude: ['staging'] });
      const applied = ['ALTER TABLE t ADD c INT', 'RENAME TABLE t TO u', 'ALTER TABLE u RENAME t'];
      assert.equal((await noticed(...applied)).hasCrossed, false);
      const { hasCrossed } = await noticed(
        'RENAME TABLE t TO staging.away',
        'DELETE FROM staging.away',
        'RENAME TABLE staging.away TO t',
      );
      assert.equal(hasCrossed, true);
    });

    for (const [schemas, partitioned, plain, expected] of [
      [
        { exclude: ['staging'] },
        'shop.`p-é表`',
        'staging.e',
        { hasCrossed: true, differs: 'shop.p-é表' },
      ],
      // The filter passes this one, so the applier stops at the unknown schema.
      [{ include: ['shop'] }, 'staging.p', 'shop.e', { failure: 1049 }],
    ])
      it(`notices that a partition of ${partitioned} is exchanged with ${plain}`, async () => {
        await source.sql(
          ...['shop', 'staging'].flatMap(filled),
          `CREATE TABLE ${partitioned} (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2`,
          `CREATE TABLE ${plain} (id INT PRIMARY KEY)`,
          `INSERT INTO ${plain} VALUES (2)`,
        );
        const noticed = await verified(schemas);
        const harmless = await noticed('TRUNCATE staging.t', 'INSERT INTO shop.t VALUES (2)');
        assert.deepEqual(harmless, { hasCrossed: false });
        const exchange = `ALTER TABLE ${partitioned} EXCHANGE PARTITION p0 WITH TABLE ${plain}`;
        assert.deepEqual(await noticed(exchange), expected);
      });

    for (const schemas of [RENAMED, { ...RENAMED, include: ['shop'] }])
      it(`renames radondb wherever it is named: ${JSON.stringify(schemas)}`, async () => {
        await source.sql(
          ...['radondb', 'shop'].flatMap(filled),
          'USE shop',
          'CREATE TABLE child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES radondb.t (id) ON DELETE CASCADE)',
          'CREATE FUNCTION radondb.total() RETURNS INT RETURN (SELECT COUNT(*) FROM `radondb`.t)',
          'CREATE VIEW joined AS SELECT a.id, radondb.total() AS n FROM radondb.t a JOIN t USING (id)',
          'CREATE VIEW radondb.own AS SELECT id FROM radondb.t',
          'CREATE TRIGGER radondb.copy AFTER INSERT ON radondb.t FOR EACH ROW INSERT INTO shop.child VALUES (NEW.id)',
          'CREATE EVENT radondb.e ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM radondb.t',
          CLERK,
          'GRANT SELECT, INSERT ON radondb.* TO clerk',
          'GRANT UPDATE ON radondb.t TO clerk',
          'GRANT EXECUTE ON FUNCTION radondb.total TO clerk',
          'GRANT DELETE ON `radon%`.* TO clerk',
          'GRANT DROP ON `new%`.* TO clerk',
        );
        assert.deepEqual(await findings(schemas), {});
        await migrate(schemas);
        await source.sql(
          'INSERT INTO radondb.t VALUES (2), (3)',
          'DELETE FROM radondb.t WHERE id = 3',
          'CREATE DATABASE IF NOT EXISTS radondb',
          'ANALYZE TABLE radondb.t',
          'USE radondb',
          'CREATE TABLE u (id INT PRIMARY KEY)',
          'CREATE TABLE gone LIKE u',
          'ALTER TABLE u ADD c INT',
          'TRUNCATE u',
          'DROP TABLE gone',
          'CREATE VIEW later AS SELECT id FROM u',
          'CREATE PROCEDURE p() SELECT id FROM u',
          'INSERT INTO u VALUES (1, 1)',
        );
        assert.equal(await apply(schemas), null);
        assert.deepEqual(await differences(schemas), []);
        assert.deepEqual(await target.sql('SELECT * FROM shop.joined'), [[1, 2]]);
        assert.deepEqual(await target.sql('SELECT * FROM shop.child'), [[2]]);
        assert.deepEqual(await target.sql('SHOW TABLES FROM radondb'), [['t']]);
        assert.deepEqual((await target.sql('SHOW GRANTS FOR clerk')).flat().slice(1), [
          'GRANT SELECT, INSERT, DELETE ON `new_data`.* TO `clerk`@`%`',
          'GRANT UPDATE ON `new_data`.`t` TO `clerk`@`%`',
          'GRANT EXECUTE ON FUNCTION `new_data`.`total` TO `clerk`@`%`',
        ]);

        const earlier = await readDefinitionsStamp(logins.source, schemas, NEVER);
        await source.sql('CREATE PROCEDURE late() DELETE FROM radondb.t');
        assert.equal(await apply(schemas), null);
        assert.notEqual(await readDefinitionsStamp(logins.source, schemas, NEVER), earlier);
        assert.deepEqual(await differences(schemas), [
          'radondb.late differs in the schema that it names: radondb',
        ]);
      });

    it('stops at each statement that names radondb, and leaves the own schema alone', async () => {
      await source.sql(...filled('radondb'), 'USE radondb');
      await migrate(RENAMED);
      for (const statement of [
        'ALTER TABLE radondb.t ADD c INT',
        'TRUNCATE radondb.t',
        'CREATE TABLE child (id INT, FOREIGN KEY (id) REFERENCES radondb.t (id))',
        'CREATE PROCEDURE radondb.p() DO 1',
        'CREATE EVENT radondb.e ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1',
        'ALTER DATABASE radondb CHARACTER SET ascii',
        'DROP DATABASE radondb',
      ]) {
        await source.sql(statement);
        assert.equal(await apply(RENAMED), 'not-renamed', statement);
        const [[missing]] = await target.sql(
          `SELECT GTID_SUBTRACT('${await source.gtids()}', @@gtid_executed)`,
        );
        await target.sql(`SET gtid_next = '${missing}'`, 'BEGIN', 'COMMIT');
        await target.sql("SET gtid_next = 'AUTOMATIC'", 'START REPLICA SQL_THREAD');
      }
      assert.deepEqual(await target.sql('SELECT * FROM radondb.t'), [[1]]);
      assert.match(String(await target.sql(`SHOW CREATE USER ${APPLIER}`)), /ACCOUNT LOCK/);
    });
  });
}
