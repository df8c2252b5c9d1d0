import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Connection } from 'mysql2/promise';
import {
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

describe('the observation of running DDL', { skip }, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  let client: Connection;
  const ddlOn = async ({ server }) => (await server.sql.observe()).ddl;
  before(async () => {
    sandbox = await openMysqldSandbox(found.installation);
    [primary, replica] = await sandbox.cluster(['a', 'b']);
    client = await primary.client('app', sandbox.credentials.application.password);
    await client.query(
      'CREATE TABLE shop.t (id SERIAL PRIMARY KEY, s INT, h TEXT AS (SHA2(REPEAT(s, 1e6), 512)) STORED)',
    );
    await client.query(`INSERT INTO shop.t (s) VALUES ${Array(100).fill('(1)').join()}`);
    await client.query('CREATE PROCEDURE shop.p() ALTER TABLE shop.t FORCE, ALGORITHM=COPY');
    await client.query("PREPARE s FROM 'ALTER TABLE shop.t FORCE, ALGORITHM=COPY'");
  });
  after(() => sandbox?.close());

  for (const sql of [
    '/* why */ ALTER TABLE shop.t FORCE, ALGORITHM=COPY',
    'CALL shop.p()',
    'EXECUTE s',
  ]) {
    it(`finds ${sql}, and its replay`, async () => {
      const done = client.query(sql);
      await eventually(
        'it runs',
        async () => (await ddlOn(primary))?.connection === client.threadId,
      );
      await done;
      assert.equal(await ddlOn(primary), undefined);
      await eventually('it is replayed', async () => (await ddlOn(replica))?.isReplay === true);
      await eventually('it has ended', async () => (await ddlOn(replica)) === undefined);
    });
  }

  for (const [first, second] of [
    ['BEGIN', 'INSERT INTO shop.t (s) VALUES (SLEEP(1))'],
    ['BEGIN', 'CREATE TEMPORARY TABLE shop.tmp SELECT SLEEP(1) AS a'],
    ['LOCK TABLES shop.t WRITE', 'INSERT INTO shop.t (s) VALUES (SLEEP(1))'],
  ]) {
    it(`ignores ${first}; ${second}`, async () => {
      await client.query(first);
      assert.equal(await ddlOn(primary), undefined);
      const [, ddl] = await Promise.all([
        client.query(second),
        new Promise((resolve) => setTimeout(resolve, 300)).then(() => ddlOn(primary)),
      ]);
      assert.equal(ddl, undefined);
    });
  }
});
