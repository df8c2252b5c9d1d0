/** What the copies of data rely on in the driver, whose updates have changed both. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ByteConnection } from '@radondb/mysql/client';
import { startBareServer } from '../support/mysql/bare-server.ts';
import { findRealMysqld } from '../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

it('logs in without TLS, and sends each byte unchanged in any character set', {
  skip,
}, async (t) => {
  const server = await startBareServer(found.installation);
  t.after(() => server.close());
  const connection = await ByteConnection.open(await server.migrationAccount());
  t.after(() => connection.close());
  const bytes = Buffer.from(Array.from({ length: 128 }, (_, at) => 128 + at));
  for (const charset of ['utf8mb4', 'latin1', 'binary']) {
    await connection.run(`SET NAMES ${charset}`);
    await connection.run(`SET @sent = _binary '${bytes.toString('latin1')}'`);
    assert.equal(await connection.value('SELECT HEX(@sent)'), bytes.toString('hex').toUpperCase());
  }
});
