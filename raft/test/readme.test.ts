import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { it } from 'node:test';
import { promisify } from 'node:util';
import { until } from './driver/cluster.ts';

it('the example of the README runs', async (t) => {
  const readme = await readFile(path.join(import.meta.dirname, '../README.md'), 'utf8');
  const example = /```ts\n([\s\S]*?)```/.exec(readme)?.[1];
  assert.ok(example !== undefined);
  // Beside the package, so that it imports it by its name as a user does.
  const file = path.join(import.meta.dirname, `.readme-example-${process.pid}.ts`);
  await writeFile(file, example);
  // What it leaves in the temporary folder goes with it.
  const temporary = await mkdtemp(path.join(tmpdir(), 'raft-readme-'));
  t.after(() => Promise.all([rm(file), rm(temporary, { recursive: true })]));
  const args = ['--conditions=@radondb/source', file];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    timeout: 30_000,
    env: { ...process.env, TMPDIR: temporary },
  });
  assert.match(stdout, /the sum is 42/);
});

it('the multi-process example of the README survives the death of its leader', async (t) => {
  const readme = await readFile(path.join(import.meta.dirname, '../README.md'), 'utf8');
  const file = path.join(import.meta.dirname, `.readme-example-${process.pid}.mjs`);
  await writeFile(file, /```js\n([\s\S]*?)```/.exec(readme)[1]);
  const cwd = await mkdtemp(path.join(tmpdir(), 'raft-readme-'));
  const servers = [1, 2, 3].map(() => net.createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const env = { ...process.env, PORTS: servers.map((server) => server.address().port).join() };
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  const all = [];
  const start = (id) => {
    const args = ['--conditions=@radondb/source', file, `${id}`];
    const child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] });
    const closed = once(child, 'close');
    const node = {
      output: '',
      kill: () => {
        child.kill('SIGKILL');
        return closed;
      },
    };
    child.stdout.on('data', (text) => {
      node.output += text;
    });
    all.push(node);
    return node;
  };
  t.after(async () => {
    await Promise.all(all.map((node) => node.kill()));
    await Promise.all([rm(file), rm(cwd, { recursive: true })]);
  });
  const numbers = (node, word) =>
    [...node.output.matchAll(new RegExp(`${word} (\\d+)\\n`, 'g'))].map((match) =>
      Number(match[1]),
    );
  const countsPast = (nodes, count) =>
    until(
      `a count above ${count}`,
      () => nodes.every((node) => numbers(node, 'count').at(-1) > count),
      60_000,
    );
  const highest = () => Math.max(...all.flatMap((node) => numbers(node, 'count')));

  const nodes = [1, 2, 3].map(start);
  await countsPast(nodes, 0);
  const leader = numbers(nodes[0], 'leader').at(-1);
  await nodes[leader - 1].kill();
  await countsPast(nodes.toSpliced(leader - 1, 1), highest());
  const before = highest();
  const restarted = start(leader);
  await countsPast([restarted], 0);
  assert.ok(numbers(restarted, 'count')[0] > before, 'the restarted node lost counts');
});
