import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import test from 'node:test';
import { eventually } from '../../../test/support/wait.ts';
import { endOrphans, findOrphans, kindOf } from '../../src/processes/orphans.ts';
import { temporaryFolder } from '../temporary-folder.ts';

test('command lines identify an agent and a mysqld, but not an editor', () => {
  const clusters = '/data/clusters';
  const config = `${clusters}/demo/members/demo-0/agent.json`;
  assert.equal(kindOf(['/usr/bin/node', 'main.ts', '--cluster-config', config], clusters), 'agent');
  const plane = [
    '/usr/bin/node',
    'x.mjs',
    '--data',
    `${clusters}/api`,
    '--service-network',
    '127.1.2',
  ];
  assert.equal(kindOf(plane, clusters), 'control-plane');
  assert.equal(kindOf(['/usr/sbin/mysqld', `--datadir=${clusters}/demo/x`], clusters), 'mysqld');
  const loader = ['/x/ld-linux.so.2', '--library-path', '/x', '/x/usr/sbin/mysqld'];
  assert.equal(kindOf([...loader, `--datadir=${clusters}/demo/x`], clusters), 'mysqld');
  assert.equal(kindOf(['vim', config], clusters), null);
  assert.equal(kindOf(['tail', '-f', `${clusters}/mysqld`], clusters), null);
  assert.equal(kindOf(['/usr/sbin/mysqld', '--datadir=/data/clusters-2/x'], clusters), null);
});

test('a path matches only if it starts with the data folder', () => {
  const foreign = ['--basedir=/usr/local/mysql', '--pid-file=/usr/local/mysql/data/host.pid'];
  assert.equal(kindOf(['/usr/local/mysql/bin/mysqld', ...foreign], '/data'), null);
  assert.equal(kindOf(['etcd', '--data-dir', '/var/lib/data/etcd'], '/data'), null);
  assert.equal(kindOf(['etcd', '--data-dir', '/data/etcd'], '/data'), 'kubernetes');
  assert.equal(kindOf(['mysqld', '--datadir=/my data/x'], '/my data'), 'mysqld');
});

test('leftover processes are stopped and awaited', async (t) => {
  const clusters = temporaryFolder(t);
  const script = 'setInterval(() => {}, 1000)';
  const child = spawn(process.execPath, [
    '-e',
    script,
    '--',
    '--cluster-config',
    `${clusters}/demo/x`,
  ]);
  const exited = once(child, 'exit');
  const [orphan] = await eventually('the orphan', async () => {
    const found = await findOrphans(clusters);
    return found.length > 0 && found;
  });
  assert.equal(orphan?.pid, child.pid);
  assert.equal((await endOrphans(clusters)).length, 1);
  await exited;
  assert.deepEqual(await findOrphans(clusters), []);
});
