import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { lastRunMs, nextRunMs } from '../src/backup/cron.ts';
import { validateBackup, validateBackupSchedule } from '../src/validate/backup.ts';

const objectOf = (kind, spec) => ({
  apiVersion: 'radondb.com/v1',
  kind,
  metadata: { name: 'nightly' },
  spec: { clusterRef: { name: 'demo' }, ...spec },
});
const problemsOf = (spec) =>
  validateBackupSchedule(objectOf('BackupSchedule', spec))
    .problems.map(({ field, message }) => `${field} ${message}`)
    .join();

describe('a BackupSchedule', () => {
  it('accepts the expressions that a CronJob accepts', () => {
    for (const schedule of [
      '0 2 * * *',
      '@daily',
      '0/15 * * * *',
      ' 0  4 * JAN-MAR sun ',
      '0 0 29 2 *',
    ])
      assert.equal(problemsOf({ schedule, timeZone: 'Asia/Shanghai' }), '', schedule);
  });

  it('is refused with the cause', () => {
    assert.match(problemsOf({ schedule: '0 0 2 * * *' }), /must have five fields/);
    assert.match(problemsOf({ schedule: '0 25 * * *' }), /not a valid cron expression: .*25/);
    assert.match(problemsOf({ schedule: '0 0 30 2 *' }), /matches no date/);
    assert.match(problemsOf({ schedule: '@daily', timeZone: 'Mars/Olympus' }), /^spec.timeZone/);
    assert.match(problemsOf({ schedule: '@daily', keep: { for: '7d' } }), /168h for 7 days/);
  });

  it('fires once on the days on which the clocks change', () => {
    const spec = { schedule: '30 2 * * *', timeZone: 'Europe/Berlin' };
    for (const day of ['2026-03-29', '2026-10-25']) {
      const midnight = Date.parse(day);
      const run = nextRunMs(spec, midnight);
      assert.ok(run - midnight < 3 * 3.6e6, day);
      for (let minutes = 0; minutes <= 120; minutes += 10)
        assert.equal(lastRunMs(spec, run, run + minutes * 60_000), null, `${day} +${minutes}`);
    }
  });

  it('finds the same last missed time as stepping through all of them', async () => {
    const schedules = fc.constantFrom('* * * * *', '*/7 3,4 * * *', '5 * * * *', '@daily');
    const start = fc.integer({ min: 1.77e12, max: 1.8e12 });
    const property = fc.property(schedules, start, fc.nat(2e7), (schedule, afterMs, passedMs) => {
      let last = null;
      const next = (ms) => nextRunMs({ schedule }, ms);
      for (let ms = next(afterMs); ms <= afterMs + passedMs; ms = next(ms)) last = ms;
      assert.equal(lastRunMs({ schedule }, afterMs, afterMs + passedMs), last);
    });
    await fc.assert(property, { seed: 1, numRuns: 40 });
  });
});

describe('a Backup', () => {
  it('cannot name a namespace or change its cluster', () => {
    const fields = (spec, old) =>
      validateBackup(objectOf('Backup', spec), old).problems.map(({ field }) => field);
    const elsewhere = { clusterRef: { name: 'demo', namespace: 'bank' } };
    assert.deepEqual(fields(elsewhere), ['spec.clusterRef.namespace']);
    assert.deepEqual(fields({ clusterRef: { name: 'b' } }, objectOf('Backup')), [
      'spec.clusterRef',
    ]);
  });
});
