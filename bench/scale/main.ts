/** Times every feature that handles data at a usual size and at ten times that. See README.md. */
import assert from 'node:assert/strict';
import { pathToFileURL } from 'node:url';
import { inspect, parseArgs } from 'node:util';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';
import { BACKUP_ROWS } from './backup-rows.ts';
import { Bench, type Row } from './bench.ts';
import { CLUSTER_ROWS } from './cluster-rows.ts';
import * as defaultInputs from './inputs.ts';
import type { Usage } from './measure.ts';
import { describeUsage, flagsOf, median, type Point, type Result, ranking } from './report.ts';
import { CONVERT_ROW, TRANSFER_ROWS } from './transfer-rows.ts';

const ROWS = [...TRANSFER_ROWS, ...BACKUP_ROWS, ...CLUSTER_ROWS, CONVERT_ROW];

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '' },
    pairs: { type: 'string', default: '1' },
    scale: { type: 'string', default: '1' },
    once: { type: 'boolean', default: false },
    inputs: { type: 'string' },
  },
});
const [pairs, scale] = [Number(values.pairs), Number(values.scale)];
assert.ok(Number.isInteger(pairs) && pairs > 0, '--pairs must be a whole number above 0');
assert.ok(scale > 0, '--scale must be a number above 0');
const patterns = values.rows.split(',');
const names = ROWS.map(({ name }) => name);
for (const pattern of patterns)
  assert.ok(
    names.some((it) => it.startsWith(pattern)),
    `No row starts with ${pattern}. Choose from: ${names.join(', ')}`,
  );
const replaced = values.inputs === undefined ? {} : await import(pathToFileURL(values.inputs).href);
for (const name of Object.keys(replaced))
  assert.ok(name in defaultInputs, `inputs.ts has no export named ${name}`);
const found = await findRealMysqld();
if ('reason' in found) throw new Error(found.reason);
const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function measure(bench: Bench, row: Row, size: number): Promise<Point> {
  await (row.isAlone ? bench.stop() : bench.reset());
  await using cleanUp = new AsyncDisposableStack();
  const trial = await row.prepare(bench, size, cleanUp);
  const runs: Record<'ours' | 'plain', Usage[]> = { ours: [], plain: [] };
  for (let pair = 0; pair < pairs; pair += 1)
    for (const side of pair % 2 === 0 ? ['ours', 'plain'] : ['plain', 'ours']) {
      const usage = await trial[side]?.();
      if (usage === undefined) continue;
      runs[side].push(usage);
      print(`${row.name} ${size}, ${side}: ${describeUsage(usage)}`);
    }
  return { size, ours: median(runs.ours), plain: median(runs.plain) };
}

await using bench = new Bench({ ...defaultInputs, ...replaced }, found.installation);
const results: Result[] = [];
for (const row of ROWS.filter(({ name }) => patterns.some((it) => name.startsWith(it))))
  try {
    const usual = Math.max(1, Math.round(row.size * scale));
    const points: Point[] = [];
    for (const size of values.once ? [10 * usual] : [usual, 10 * usual])
      points.push(await measure(bench, row, size));
    results.push({ ...row, points });
  } catch (error) {
    process.exitCode = 1;
    print(`${row.name} has FAILED: ${inspect(error)}`);
  }
print(`\n${ranking(results)}\n`);
for (const [name, { residentMiB, privateMiB }] of bench.meter.workers)
  print(`${name}: ${privateMiB.toFixed(0)} MiB private, ${residentMiB.toFixed(0)} MiB resident`);
if (results.some((it) => flagsOf(it).length > 0)) process.exitCode = 1;
