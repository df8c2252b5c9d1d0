/** Measures how long the command takes beside an empty Node process. See README.md. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Installation, ROOT } from '../../test/support/install/installed-package.ts';

const PAIRS = 5;
const CLUSTER = `apiVersion: radondb.com/v1
kind: MysqlCluster
metadata: { name: demo }
spec: { replicas: 1 }
`;

interface Times {
  readonly wall: number;
  readonly cpu: number;
}

const user = new Installation();

/** In milliseconds. The CPU time includes all threads and child processes. */
function measure(command: readonly string[]): Times {
  const script = 'TIMEFORMAT="%R %U %S"; time "$@" >/dev/null';
  const options = { env: { ...user.env, LC_ALL: 'C' }, encoding: 'utf8' } as const;
  const { status, stderr } = spawnSync('bash', ['-c', script, '-', ...command], options);
  if (status !== 0) throw new Error(`${command.join(' ')}: ${stderr}`);
  const [wall = 0, own = 0, system = 0] = stderr.trim().split(/\s/).slice(-3).map(Number);
  return { wall: wall * 1000, cpu: (own + system) * 1000 };
}

function median(values: readonly number[]): number {
  return Math.round(values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN);
}

function compare(command: readonly string[]): Record<string, number | string> {
  const first = measure(command);
  const pairs = Array.from({ length: PAIRS }, () => ({
    empty: measure([process.execPath, '--eval', '']),
    ours: measure(command),
  }));
  const more = pairs.map(({ empty, ours }) => ours.wall - empty.wall);
  return {
    'first run': Math.round(first.wall),
    'empty Node': median(pairs.map(({ empty }) => empty.wall)),
    command: median(pairs.map(({ ours }) => ours.wall)),
    more: median(more),
    range: `${Math.round(Math.min(...more))} to ${Math.round(Math.max(...more))}`,
    'more CPU': median(pairs.map(({ empty, ours }) => ours.cpu - empty.cpu)),
  };
}

try {
  const sources = await user.copySources();
  const tarball = join(sources, (await user.run(['npm', 'pack', '--silent'], sources)).trim());
  await user.run(['npm', 'install', '--global', '--ignore-scripts', tarball]);
  const file = join(user.folder, 'cluster.yaml');
  writeFileSync(file, CLUSTER);
  await user.run(['radondb', 'up', '--detach', '--file', file]);
  const places = { checkout: join(ROOT, 'bin/radondb'), installed: 'radondb' };
  process.stdout.write(`Medians of ${PAIRS} alternating pairs in ms, Node ${process.version}\n`);
  for (const [place, program] of Object.entries(places))
    for (const argument of ['--help', 'status'])
      process.stdout.write(
        `${place}, ${argument}: ${JSON.stringify(compare([program, argument]))}\n`,
      );
} finally {
  await user.close();
}
