/** The kernel must never give mysqld's admin port to an outgoing connection of the member. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';
import { MEMBER_PORTS } from '@radondb/api';
import { podAgentConfig } from '../../../agent/src/config/pod-config.ts';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';

const RANGE = '/proc/sys/net/ipv4/ip_local_port_range';
const ISOLATED = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

/** Where an agent puts the admin interface, given the ConfigMap that every release writes. */
function adminAddress() {
  const members = [{ name: 'demo-0', raftId: 1, serverId: 1, host: 'demo-0' }];
  const place = { member: 'demo-0', directory: '/', tlsFolder: '/', addresses: {} };
  const cluster = { members, ports: MEMBER_PORTS };
  return podAgentConfig(cluster, { ...place, loopbackHost: '127.0.0.1' }).listen.admin;
}

/** Connects to `target` from the ephemeral port that is nearest to `unlucky`. */
async function connectFrom(t, unlucky, target) {
  const range = await readFile(RANGE, 'utf8');
  const [low, high] = range.trim().split(/\s+/).map(Number);
  const source = Math.min(Math.max(unlucky, low), high);
  await writeFile(RANGE, `${source} ${source}`);
  const socket = connect(target).on('error', () => {});
  t.after(() => socket.destroy());
  const outcome = await once(socket, 'connect').then(
    () => 'connected',
    (error) => error.code,
  );
  await writeFile(RANGE, range);
  return outcome;
}

const found = await findRealMysqld();

if (process.argv[2] === 'isolated') {
  test('a connection to the admin port is refused while mysqld is down', async (t) => {
    const admin = adminAddress();
    assert.equal(await connectFrom(t, admin.port, admin), 'ECONNREFUSED');
  });

  test('mysqld starts while the member has an outgoing connection', async (t) => {
    const admin = adminAddress();
    const sandbox = await openMysqldSandbox(found.installation);
    t.after(() => sandbox.close());
    const member = await sandbox.running('demo-0');
    await member.server.kill();
    const peer = createServer().listen(2380, admin.host);
    t.after(() => peer.close());
    await once(peer, 'listening');
    assert.equal(await connectFrom(t, admin.port, { host: admin.host, port: 2380 }), 'connected');
    member.config.listen.admin = admin;
    await member.again().start(NEVER);
  });
} else {
  const canIsolate = spawnSync('unshare', [...ISOLATED, 'true']).status === 0;
  const skip = found.reason ?? (!canIsolate && 'optional: it needs a network namespace');
  test('no outgoing connection takes the admin port, in a new network namespace', { skip }, () => {
    const command = [process.execPath, '--conditions=@radondb/source', import.meta.filename];
    const { status, stdout, stderr } = spawnSync('unshare', [...ISOLATED, ...command, 'isolated'], {
      env: { ...process.env, NODE_TEST_CONTEXT: undefined },
      encoding: 'utf8',
    });
    assert.equal(status, 0, stdout + stderr);
  });
}
