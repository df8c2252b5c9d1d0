/** Replication and cloning between servers that listen on ::1 only. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  DEADLINE_MS,
  findRealMysqld,
  NEVER,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';

/** How the clone plugin fails when the donor is named by an IPv6 address. */
const ER_CLONE_SYS_CONFIG = /3869/;

const found = await findRealMysqld();
const canMount = spawnSync('unshare', ['--mount', 'true']).status === 0;
const skip = found.reason ?? (!canMount && 'optional: it needs a mount namespace for /etc/hosts');

test('a member clones by name and replicates by IPv6 address', { skip }, async (t) => {
  const sandbox = await openMysqldSandbox(found.installation);
  t.after(() => sandbox.close());
  const [primary, replica] = [await sandbox.running('primary'), await sandbox.member('replica')];
  const hosts = join(sandbox.directory, 'hosts');
  await writeFile(hosts, '::1 primary.test\n');
  const { file, args } = replica.config.mysqld.command;
  const withHosts = ['--mount', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"', hosts];
  replica.config.mysqld.command = { file: 'unshare', args: [...withHosts, file, ...args] };
  await primary.server.kill();
  for (const { config } of [primary, replica]) config.listen.mysql.host = '::1';
  await primary.server.start(NEVER);
  await primary.server.sql.configureSource(0);
  await primary.server.sql.allowWrites();

  // The replica's agent read its addresses before they changed, so a new one takes over its folder.
  const server = replica.again();
  const source = { ...primary.source, host: '::1' };
  const options = { signal: NEVER, beforeSwap: async () => {}, onProgress: () => {} };
  await assert.rejects(server.clone(source, options), ER_CLONE_SYS_CONFIG);
  await server.clone({ ...source, dnsName: 'primary.test' }, options);
  await server.start(NEVER);
  await server.sql.follow(source, { acknowledge: true });
  await primary.server.sql.configureSource(1);
  const barrier = await primary.server.sql.barrier(1, DEADLINE_MS);
  assert.ok(await server.sql.waitExecuted(barrier, { deadlineMs: DEADLINE_MS, signal: NEVER }));
});
