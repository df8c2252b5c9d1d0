/** The two foreign key modes of MySQL 9.7, which `innodb_native_foreign_keys` selects. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { type BareServer, startBareServer } from '../../support/mysql/bare-server.ts';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import {
  CASCADE_ROWS,
  CASCADE_TABLES,
  cascades,
  replaceParent,
} from '../../support/workloads/cascades.ts';

const found = await findRealMysqld();
const skip =
  found.reason ?? (found.installation.version.startsWith('8.') && 'optional: needs MySQL 9.7');

describe('replication between the foreign key modes', { skip }, () => {
  const servers: BareServer[] = [];
  let native: BareServer;
  let sqlLayer: BareServer;

  /** Returns the rows of each server once it has applied the statements. */
  async function write(source: BareServer, ...statements: string[]): Promise<string[]> {
    await source.sql(...statements);
    const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET('${await source.gtids()}', 60)`;
    const rows = [];
    for (const server of servers) {
      assert.deepEqual(await server.sql(wait), [[0]]);
      rows.push(String(await server.sql('USE shop', CASCADE_ROWS)));
    }
    return rows;
  }

  before(async () => {
    for (const mode of ['ON', 'OFF', 'OFF', 'ON']) {
      const options = [`--innodb-native-foreign-keys=${mode}`, '--replica-parallel-workers=1'];
      servers.push(await startBareServer(found.installation, options));
    }
    [native, sqlLayer] = servers;
    // The last two get both modes in one applier thread, partly as another server has relogged them.
    for (const [index, source] of [sqlLayer, native, native, sqlLayer].entries())
      await servers[index].follow(source.root, '');
    await write(native, 'CREATE DATABASE shop', 'USE shop', ...CASCADE_TABLES);
  });
  after(() => Promise.all(servers.map((server) => server.close())));

  it('applies a REPLACE that was written in the native mode', async () => {
    const expected = 'customer=13:0,19:12 purchase=12:19 item=12:12 note=11:,12:,13:';
    const rows = await write(native, ...cascades(1), replaceParent(1));
    assert.deepEqual(new Set(rows), new Set([expected]));
  });

  it('applies cascades of alternating modes in either mode', async () => {
    for (const [index, source] of [sqlLayer, native, sqlLayer, native].entries()) {
      const rows = await write(source, ...cascades(index + 2));
      assert.equal(new Set(rows).size, 1, rows.join('\n'));
    }
  });

  // When a release of MySQL fails this test, the default and the warning can be reconsidered.
  it('keeps the children of a REPLACE in the SQL layer on the source only', async () => {
    const rows = await write(sqlLayer, replaceParent(2));
    const hasChild = rows.map((text) => /purchase=\S*23:23/.test(text));
    assert.deepEqual(hasChild, [false, true, false, false]);
  });
});
