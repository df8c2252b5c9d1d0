/** Runs the README's examples as a user does, in a project that has installed the package. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { until } from '../driver/cluster.ts';
import { freeBase } from './free-ports.ts';

const run = promisify(execFile);
const README = readFileSync(path.join(import.meta.dirname, '../../README.md'), 'utf8');

/** The code blocks whose first line is a file name, with the output that their comments promise. */
const FILES = [...README.matchAll(/```\w+\n(?:\/\/|#) (\S+)\n([\s\S]*?)```/g)].map(
  ([, name, code]) => ({
    name,
    code,
    output: [...code.matchAll(/\/\/ Prints: (.*\n)/g)].map(([, line]) => line).join(''),
  }),
);

export function describeReadmeExamples(project: () => string): void {
  describe('the README', () => {
    const outputOf = async (name: string) =>
      (await run(process.execPath, [name], { cwd: project(), timeout: 60_000 })).stdout;

    before(async () => {
      for (const { name, code } of FILES) await writeFile(path.join(project(), name), code);
      await run('sh', ['certificates.sh'], { cwd: project() });
    });

    it('has no untested example', () => {
      const modules = FILES.filter(({ name }) => name.endsWith('.mjs'));
      assert.equal(modules.length, README.match(/```[jt]s\n/g).length);
      const withoutOutput = modules.filter(({ output }) => output === '').map(({ name }) => name);
      assert.deepEqual(withoutOutput, ['counter.mjs', 'cluster.mjs']);
    });

    for (const { name, output } of FILES.filter((file) => file.output !== '')) {
      it(`${name} prints the documented output`, async () => {
        assert.equal(await outputOf(name), output);
        if (name === 'sum.mjs') assert.equal(await outputOf(name), '84\n');
      });
    }

    it('counter.mjs survives the loss of its leader', (t) => killAndRestartLeader(t, project()));
  });
}

async function killAndRestartLeader(t, cwd: string): Promise<void> {
  const base = await freeBase();
  const env = { ...process.env, PORTS: [1, 2, 3].map((id) => base + id).join() };
  const all = [];
  const start = (id) => {
    const args = ['counter.mjs', `${id}`];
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
  t.after(() => Promise.all(all.map((node) => node.kill())));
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
}
