/** Usage: main.ts --seeds N [--first S]. A single seed also prints its events and the stores. */
import { parseArgs } from 'node:util';
import { runLife } from './life.ts';

const options = { seeds: { type: 'string' }, first: { type: 'string', default: '1' } } as const;
const { values } = parseArgs({ options });
const [seeds, first] = [Number(values.seeds), Number(values.first)];
if (![seeds, first].every((it) => Number.isSafeInteger(it) && it > 0)) {
  process.stderr.write('Usage: main.ts --seeds N [--first S], with positive integers\n');
  process.exit(2);
}
const print = (line: string): boolean => process.stdout.write(`${line}\n`);
const start = process.cpuUsage();
let [violations, points] = [0, 0];
for (let done = 1; done <= seeds; done += 1) {
  const seed = first + done - 1;
  const { world, violation } = await runLife(seed);
  points += world.checkedPoints;
  if (seeds === 1) {
    print(world.trace.join('\n'));
    for (const store of [...world.stores, world.second])
      for (const key of store.keysIn('')) print(`${store.description}: ${key}`);
  }
  if (violation !== undefined) {
    violations += 1;
    print(
      `seed ${seed}: ${violation.name === 'AssertionError' ? violation.message : violation.stack}`,
    );
  }
  if (done % 1_000 === 0 || done === seeds) {
    const { user, system } = process.cpuUsage(start);
    const ms = Math.round((user + system) / 1_000 / done);
    print(`${done} seeds, ${points} restores, ${violations} violations, ${ms} ms of CPU per seed`);
  }
}
process.exitCode = violations === 0 ? 0 : 1;
