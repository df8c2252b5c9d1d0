/**
 * No fault is injected, so the product must do nothing to the cluster. The seed decides the order,
 * and which activities run beside writes. With RADONDB_TEST_DAY=full, each runs both ways.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '../../../checker/random.ts';
import { skipWithout } from '../../../support/monitoring/programs.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { testSeed } from '../../../support/seed.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';
import { Day } from './ordinary-days/day.ts';
import { fill, STATEMENTS } from './ordinary-days/statements.ts';
import { PROGRAMS, TOOLS } from './ordinary-days/tools.ts';
import { startWitness, watchFindings } from './ordinary-days/witness.ts';

process.env['RADONDB_TEST_SETTINGS'] = 'production';
process.env['RADONDB_TEST_SYNC_MS'] ??= '2';
const isFull = process.env['RADONDB_TEST_DAY'] === 'full';
const server = await serverOfSeries('9.7');
const skip = server.skip || (await skipWithout(...PROGRAMS));

test('an ordinary day', { skip }, async (t) => {
  const random = seededRandom(testSeed());
  const day = new Day();
  let witness: Awaited<ReturnType<typeof startWitness>>;
  t.after(async () => {
    await witness?.close();
    await day.demo.close();
  });
  await day.begin(server.installation);
  await day.sql('CREATE TABLE steady (n INT PRIMARY KEY)', ...fill('orders'));
  await day.replicated();
  witness = await startWitness(day);
  const plan = Object.entries({ ...TOOLS, ...STATEMENTS }).flatMap(([name, activity]) =>
    (isFull ? [false, true] : [random.next() < 0.5]).map((writes) => ({ name, activity, writes })),
  );
  const writers = [];

  for (const { name, activity, writes } of random.shuffle(plan))
    await t.test(`${name}, ${writes ? 'beside writes' : 'on an idle cluster'}`, async (step) => {
      const options = { connect: () => day.connect(), first: writers.length * 1e7, pauseMs: 50 };
      const writer = writes ? new SteadyWriter(options) : undefined;
      if (writer) writers.push(writer);
      const findings = watchFindings(day);
      const failure = await activity(day, random.fork(`${name} ${writes}`), isFull).then(
        () => undefined,
        (error) => error,
      );
      // These two do block writers, and status is right to say so.
      const mayBlock = /locks the tables|mysqlcheck/.test(name);
      const found = (await findings.stop()).filter((it) => !(mayBlock && / lock on /.test(it)));
      await writer?.close();
      await day.replicated();
      const { harm, alerts } = await witness.news();
      if (alerts.length > 0) step.diagnostic(alerts.join(', '));
      const problems = [...harm, ...found, ...(writer?.errors ?? [])];
      assert.deepEqual(problems, [], [...problems, failure?.stack].join('\n'));
      assert.ifError(failure);
    });

  const stored = await day.sql('TABLE steady');
  for (const writer of writers) writer.assertStored(stored);
});
