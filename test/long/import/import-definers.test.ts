import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { after, before, describe, it } from 'node:test';
import { SCHEMA_PRIVILEGES } from '@radondb/api/v1';
import { definerAccount } from '@radondb/mysql/accounts';
import { connectToPrimary } from '../../../cli/src/transfer/connection.ts';
import { Definers } from '../../../lib/transfer/src/import/definers.ts';
import { Importer } from '../../../lib/transfer/src/import/importer.ts';
import { findRealMysqld, NEVER } from '../../support/mysql/mysqld-sandbox.ts';
import { openSingleServer, type SingleServer } from '../../support/mysql/single-server.ts';

const found = await findRealMysqld();

describe('the definers of an import', { skip: 'reason' in found && found.reason }, () => {
  let server: SingleServer;
  const rows = (sql: string) => server.member.server.sql.rows('test', sql);
  async function load(dump: string, schema = 'störe', obstacle?: string): Promise<string> {
    const main = await connectToPrimary(server.login);
    const login = { ...server.login, ...definerAccount(server.credentials.agent.password) };
    const definers = new Definers(main, async () => obstacle ?? (await connectToPrimary(login)));
    const bytes = Buffer.from(dump, 'latin1');
    const importer = new Importer(
      main,
      () => connectToPrimary(server.login),
      definers,
      { size: bytes.length, open: () => Readable.from([bytes]) },
      NEVER,
    );
    await importer.run({ defaultSchema: schema, isConfined: true, overwrite: true }).finally(() => {
      definers.close();
      main.close();
    });
    return [...importer.report.warningLines(), ...importer.report.changeLines()].join('\n');
  }
  async function objects(): Promise<Record<string, unknown>[]> {
    const all = [];
    for (const [table, kind, more] of [
      ['VIEWS', 'TABLE', 'VIEW_DEFINITION, SECURITY_TYPE'],
      ['ROUTINES', 'ROUTINE', 'ROUTINE_DEFINITION, SQL_MODE'],
      ['TRIGGERS', 'TRIGGER', 'ACTION_STATEMENT, SQL_MODE'],
      ['EVENTS', 'EVENT', 'EVENT_DEFINITION, SQL_MODE, TIME_ZONE, STATUS'],
    ])
      all.push(
        ...(await rows(`SELECT ${kind}_NAME, DEFINER, CHARACTER_SET_CLIENT, COLLATION_CONNECTION, ${more}
        FROM information_schema.${table} WHERE ${kind}_SCHEMA = 'störe' ORDER BY 1`)),
      );
    return all;
  }
  const procedure = (definer: string): string => `CREATE DEFINER=${definer} PROCEDURE p() DO 1;`;

  before(async () => {
    server = await openSingleServer(found.installation);
    for (const sql of [
      'CREATE USER portal, dba, by_role',
      'GRANT ALL ON störe.* TO portal, dba, by_role',
      'GRANT CREATE USER ON *.* TO dba',
      'CREATE USER clerk, wide',
      'CREATE SCHEMA second',
      'GRANT SELECT, INSERT, UPDATE, DELETE ON störe.* TO clerk',
      `GRANT ${SCHEMA_PRIVILEGES} ON *.* TO wide`,
      'GRANT dba TO by_role',
    ])
      await rows(sql);
  });
  after(() => server?.close());

  for (const name of ['mysqldump-5.7', 'mysqldump-9.7', 'mariadb-dump-10.11'])
    it(`keeps an existing account in ${name}, and changes nothing else`, async () => {
      const dump = readFileSync(
        new URL(`../../support/migration/dumps/${name}.sql`, import.meta.url),
        'latin1',
      );
      await load(dump);
      const expected = (await objects()).map((it) => ({ ...it, DEFINER: 'portal@%' }));
      assert.match(
        await load(dump.replaceAll(/root(.@.)localhost/g, 'portal$1%')),
        /Kept definers.*\(8\): portal@%/,
      );
      assert.deepEqual(await objects(), expected);
    });

  it('never chooses a powerful account, or one that could not run the object', async () => {
    for (const definer of [
      'radondb_agent@localhost',
      'radondb_restore',
      '`mysql.sys`@localhost',
      'dba',
      'by_role',
      'nobody',
      'CURRENT_USER()',
      "portal@'10.%'",
    ]) {
      await load(procedure(definer));
      assert.equal(
        (await objects()).find((it) => it['ROUTINE_NAME'] === 'p')?.['DEFINER'],
        'app@%',
        definer,
      );
    }
    assert.match(await load(procedure('portal'), 'copy'), /Mapped definers/);
  });

  it('maps a definer that lacks a privilege, and says so', async () => {
    const trigger = `CREATE TABLE u (id INT PRIMARY KEY, n INT);
      CREATE DEFINER=clerk TRIGGER b BEFORE INSERT ON u FOR EACH ROW SET NEW.n = 1;`;
    assert.match(
      await load(trigger),
      /definer of b, because clerk@% does not have ALL on the schema störe/,
    );
    await rows('INSERT INTO störe.u VALUES (1, 0)');
    assert.match(
      await load('CREATE DEFINER=portal PROCEDURE p() TABLE second.t;'),
      /does not have ALL on the schema second/,
    );
    assert.match(await load(procedure('wide')), /Kept definers/);
  });

  it('warns if it may not name a definer', async () => {
    assert.match(
      await load(procedure('portal'), 'störe', 'a newer agent'),
      /requires a newer agent.*Mapped definers/s,
    );
  });
});
