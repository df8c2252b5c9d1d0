/** offline_mode closes the socket of a TLS handshake, whose thread can then write to the next file that mysqld opens. */
import assert from 'node:assert/strict';
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { compile } from '../../chaos/compile.ts';
import { createConnection } from '../../support/mysql/mysql2.ts';
import {
  eventually,
  findRealMysqld,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';

const real = await findRealMysqld();

test('a binlog that begins right after the fence is intact', { skip: real.reason }, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-late-handshake-'));
  t.after(async () => await rm(folder, { recursive: true }));
  const [library, flag, log] = ['late.so', 'on', 'log'].map((name) => join(folder, name));
  const has = (file: string, marks: string) => async () => (await readFile(file, 'utf8')) === marks;
  await compile('late-handshake.c', library, ['-shared', '-fPIC']);
  Object.assign(process.env, { LD_PRELOAD: library, LATE_HANDSHAKE: flag });
  const sandbox = await openMysqldSandbox(real.installation);
  t.after(async () => await sandbox.close());
  const [member] = await sandbox.cluster(['a']);
  const { sql } = member.server;
  const login = { ...member.config.listen.mysql, ssl: { rejectUnauthorized: false } };
  for (let round = 0; round < 3; round += 1) {
    await sql.rows('test', 'SET GLOBAL offline_mode=OFF');
    await writeFile(flag, '');
    const logins = [1, 2, 3, 4].map(() => createConnection(login).catch((error) => error));
    await eventually('four handshakes are held', has(flag, 'hhhh'));
    await rename(flag, log);
    await sql.shut(5_000);
    await sql.rotateBinlog();
    await eventually('all four have written to a closed socket', has(log, 'hhhhwwww'));
    for (const { code } of await Promise.all(logins))
      assert.match(code, /^(HANDSHAKE_SSL_ERROR|ECONNRESET|PROTOCOL_CONNECTION_LOST)$/);
    const { Log_name: file } = (await sql.rows('test', 'SHOW BINARY LOGS')).at(-1);
    const events = await sql.rows('test', `SHOW BINLOG EVENTS IN '${file}'`);
    assert.equal(events.at(-1).Event_type, 'Previous_gtids');
  }
});
