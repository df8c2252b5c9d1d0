import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateMysqlCluster } from '../src/index.ts';
import { isWithin, windowAt } from '../src/maintenance-window.ts';

const berlin = (schedule: string, duration: string) => ({
  schedule,
  duration,
  timeZone: 'Europe/Berlin',
});

/** The periods in which the window is open, found by asking every ten minutes. */
function openPeriods(spec, from: string, hours: number): string[] {
  const edges: string[] = [];
  for (let step = 0; step <= hours * 6; step += 1) {
    const nowMs = Date.parse(from) + step * 600_000;
    const window = windowAt(spec, nowMs);
    assert.ok(window !== null && window.endMs > nowMs, 'a window that is over is never named');
    const wasOpen = edges.length % 2 === 1;
    if (isWithin(window, nowMs) !== wasOpen) edges.push(new Date(nowMs).toISOString().slice(8, 16));
  }
  return edges;
}

test('a window includes its start and excludes its end, also across midnight', () => {
  const periods = openPeriods(
    { schedule: '0 23 * * SAT', duration: '2h' },
    '2027-01-01T00:00Z',
    72,
  );
  assert.deepEqual(periods, ['02T23:00', '03T01:00']);
});

test('a window that spans a daylight-saving change keeps its length', () => {
  const spec = berlin('0 1 * * SUN', '3h');
  assert.deepEqual(openPeriods(spec, '2027-03-27T20:00Z', 12), ['28T00:00', '28T03:00']);
  assert.deepEqual(openPeriods(spec, '2027-10-30T20:00Z', 12), ['30T23:00', '31T02:00']);
});

test('a start in the skipped hour is not lost, and one in the repeated hour counts once', () => {
  const spec = berlin('30 2 * * *', '20m');
  assert.deepEqual(openPeriods(spec, '2027-03-27T20:00Z', 12), ['28T01:00', '28T01:20']);
  assert.deepEqual(openPeriods(spec, '2027-10-30T20:00Z', 12), ['31T00:30', '31T00:50']);
});

test('windows that overlap stay open, also when the clocks change', () => {
  assert.deepEqual(openPeriods(berlin('@hourly', '3h'), '2027-10-30T22:00Z', 8), ['30T22:00']);
});

test('the answer does not depend on what was asked before', () => {
  const spec = { schedule: '0 3 * * *', duration: '1h' };
  windowAt(spec, Date.parse('2027-05-05T12:00Z'));
  assert.equal(
    windowAt(spec, Date.parse('2027-05-01T12:00Z'))?.startMs,
    Date.parse('2027-05-02T03:00Z'),
  );
});

const validate = (spec: object) =>
  validateMysqlCluster({
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
    spec,
  });
const window = (change: object) => ({ maintenance: { ...berlin('0 2 * * 6', '2h'), ...change } });
const autoscale = (change: object, readers = {}) => ({
  readers: { ...readers, autoscale: { maxReplicas: 2, target: { cpu: 1 }, ...change } },
});

for (const [spec, expected] of [
  [window({ schedule: '0 2 30 2 *' }), /^spec.maintenance.schedule .*would never open/],
  [window({ schedule: '0 25 * * *' }), /^spec.maintenance.schedule is not a valid cron/],
  [window({ schedule: '02:00' }), /^spec.maintenance.schedule must have five fields/],
  [window({ timeZone: 'Europe/Atlantis' }), /^spec.maintenance.timeZone is not a known/],
  [window({ duration: '0s' }), /^spec.maintenance.duration must be between/],
  [window({ duration: '1d' }), /^spec.maintenance.duration must be a duration/],
  [{ primary: { preferred: { members: ['demo-reader-0'] } } }, /members\[0\] is not a voter/],
  [
    { primary: { preferred: { zones: ['a'] }, nonPromotable: { zones: ['a'] } } },
    /also non-promotable/,
  ],
  [{ replicas: 1, primary: { nonPromotable: { members: ['demo-0'] } } }, /no promotable voter/],
  [autoscale({ minReplicas: 3 }), /minReplicas must not be greater/],
  [autoscale({ target: {} }), /target must set at least one/],
  [autoscale({ target: { cpu: 0 } }), /target.cpu must be between/],
  [autoscale({ target: { cpu: '2Gi' } }), /target.cpu must be between/],
  [autoscale({}, { delay: '1h' }), /delay cannot be combined/],
] as const) {
  test(`refused: ${JSON.stringify(spec)}`, () => {
    const { problems } = validate(spec);
    assert.match(problems.map(({ field, message }) => `${field} ${message}`).join('\n'), expected);
  });
}

test('a role for a voter that does not exist yet is only a warning', () => {
  const { problems, warnings } = validate({ primary: { preferred: { members: ['demo-4'] } } });
  assert.deepEqual(problems, []);
  assert.match(warnings[0]?.message ?? '', /lists demo-4, but the cluster has only 3 voters/);
});
