/** A crash of a private server is evidence of damage, and a signal from outside is not. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { initializeServer, UNLIMITED_MS, withPrivateServer } from '@radondb/mysql/server';
import { checkTables } from '../../../lib/backup/src/job/check-tables.ts';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

test('only a crash during CHECK TABLE means damage', { skip }, async (t) => {
  const sandbox = await openMysqldSandbox(found.installation);
  t.after(() => sandbox.close());
  const { directory, config } = await sandbox.member('demo-0');
  const place = { directory, mysqld: config.mysqld, serverArgs: config.mysqld.serverArgs };
  const options = { folder: join(directory, 'private'), settings: {}, signal: NEVER };
  await initializeServer(place, options);
  const run = (work, more = {}) =>
    withPrivateServer(place, { ...options, ...more }, ({ sql }) =>
      sql.use({ what: 'test', deadlineMs: UNLIMITED_MS }, work),
    );
  for (const [signal, code] of [
    ['SIGKILL', 'MYSQLD_KILLED'],
    ['SIGTERM', 'MYSQLD_KILLED'],
    ['SIGABRT', 'BackupDamaged'],
  ]) {
    const check = async (session) => {
      const pid = Number(await readFile(join(options.folder, 'mysqld.pid'), 'utf8'));
      let reports = 0;
      for (;;)
        await checkTables(
          { session, others: [] },
          () => reports++ === 0 && process.kill(pid, signal),
        );
    };
    await assert.rejects(run(check, { loadsGrants: true }), { code }, signal);
  }
  // After these statements, the server refuses the login with which it is asked.
  const fail = async (session) => {
    await session.execute('FLUSH PRIVILEGES');
    await session.execute("ALTER USER root@localhost IDENTIFIED BY 'other'");
    await session.execute('DO no_such_column');
  };
  await assert.rejects(run(fail), { errno: 1054 });
});
