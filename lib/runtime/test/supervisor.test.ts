import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Registry } from 'prom-client';
import { TaskHost } from '../../../agent/src/tasks/task-host.ts';
import { eventually } from '../../../test/support/wait.ts';
import { aborted } from '../src/signals.ts';
import { Supervisor } from '../src/supervisor.ts';

const PRIMARY = { name: 'primary', epoch: 1, generation: 1 };
const REPLICA = { name: 'replica', epoch: 2, generation: 1 };

const until = (holds) => eventually(String(holds), holds, { withinMs: 20_000, everyMs: 1 });

function start(t, tasks, times = {}) {
  const warnings = [];
  const log = { debug() {}, info() {}, error() {}, warn: (fields) => warnings.push(fields) };
  let role = null;
  const supervisor = new Supervisor({
    log,
    role: () => role,
    times: { firstBackoffMs: 1, longestBackoffMs: 4, recoveredMs: 60_000, stopMs: 5, ...times },
  });
  const stop = new AbortController();
  const keepAlive = setInterval(() => {}, 1_000);
  t.after(() => {
    stop.abort();
    clearInterval(keepAlive);
  });
  const become = (next) => {
    role = next;
    supervisor.roleChanged();
  };
  return { supervisor, warnings, stop, become, done: supervisor.run(tasks, stop.signal) };
}

const aTask = (fields) => ({ name: 'example', runsOn: 'always', critical: false, ...fields });

test('a failing task is reported and restarted with a growing, bounded delay', async (t) => {
  let runs = 0;
  const run = (signal) => {
    if (++runs <= 4) throw new Error('broken');
    return aborted(signal);
  };
  const { supervisor, warnings, stop, done } = start(t, [aTask({ run })]);
  await until(() => runs === 5);
  assert.deepEqual(
    warnings.map(({ retryMs }) => retryMs),
    [1, 2, 4, 4],
  );
  assert.deepEqual(supervisor.statuses(), [{ name: 'example', failures: 4, error: 'broken' }]);
  stop.abort();
  await done;
});

test('a task that keeps running after a restart is no longer reported as failing', async (t) => {
  let runs = 0;
  const run = (signal) => (++runs === 1 ? Promise.reject(new Error('once')) : aborted(signal));
  const { supervisor } = start(t, [aTask({ run })], { recoveredMs: 5 });
  await until(() => runs === 2 && supervisor.statuses()[0].error === null);
  assert.equal(supervisor.statuses()[0].failures, 1);
});

test('the failure of a critical task ends the supervisor', async (t) => {
  const run = () => Promise.reject(new Error('invariant broken'));
  const { done } = start(t, [aTask({ run: aborted }), aTask({ critical: true, run })]);
  await assert.rejects(done, /invariant broken/);
});

test('tasks follow the role, and two runs of one task never overlap', async (t) => {
  const events = { primary: [], replica: [], 'any-role': [] };
  const tasks = Object.entries(events).map(([runsOn, seen]) =>
    aTask({
      runsOn,
      async run(signal) {
        seen.push('start');
        await aborted(signal);
        await sleep(2);
        seen.push('end');
        throw signal.reason;
      },
    }),
  );
  const { supervisor, become } = start(t, tasks);
  become(PRIMARY);
  await until(() => events.primary.length === 1);
  become({ ...PRIMARY });
  become(REPLICA);
  await until(() => events['any-role'].length === 3);
  become({ ...REPLICA, generation: 2 });
  await until(() => events['any-role'].length === 5 && events.replica.length === 3);
  assert.deepEqual(events, {
    primary: ['start', 'end'],
    replica: ['start', 'end', 'start'],
    'any-role': ['start', 'end', 'start', 'end', 'start'],
  });
  assert.ok(supervisor.statuses().every(({ failures }) => failures === 0));
});

test('stopping waits for critical tasks, but not for a task that ignores its signal', async (t) => {
  const events = [];
  const critical = async (signal) => {
    events.push('started');
    await aborted(signal);
    await sleep(30);
    events.push('ended');
  };
  const stuck = aTask({ run: () => new Promise(() => {}) });
  const { stop, done } = start(t, [stuck, aTask({ critical: true, run: critical })]);
  await until(() => events.length === 1);
  stop.abort();
  await done;
  assert.deepEqual(events, ['started', 'ended']);
});

test('findings, gauges and connections end with the run; counters continue', async (t) => {
  const registry = new Registry();
  const host = new TaskHost({ registry });
  const level = { name: 'example_level', help: 'A gauge.' };
  const total = { name: 'example_total', help: 'A counter.' };
  const finding = { type: 'Example', status: 'True', reason: 'Found', message: 'found' };
  const contexts = [];
  const task = host.supervised({
    name: 'example',
    runsOn: 'primary',
    metrics: [level, total],
    async run(signal, context) {
      context.gauge(level).set(6);
      context.gauge(level).inc();
      context.counter(total).inc();
      context.setFindings([finding]);
      contexts.push(context);
      await aborted(signal);
    },
  });
  const { become } = start(t, [task]);
  become(PRIMARY);
  await until(() => contexts.length === 1);
  assert.deepEqual(host.findings([]), [finding]);
  assert.match(await registry.metrics(), /^example_level 7$/m);
  become(REPLICA);
  await until(() => host.findings([]).length === 0);
  assert.doesNotMatch(await registry.metrics(), /example_level/);
  await assert.rejects(contexts[0].sql.use({ what: 'late', deadlineMs: 20_000 }), /closing/);
  become({ ...PRIMARY, epoch: 3 });
  await until(() => contexts.length === 2);
  assert.match(await registry.metrics(), /^example_total 2$/m);
});

test('work that outlives its run reports nothing, and does not break the next run', async () => {
  const registry = new Registry();
  const host = new TaskHost({ registry });
  const level = { name: 'example_level', help: 'A gauge.' };
  const contexts = [];
  const task = host.supervised({
    name: 'example',
    metrics: [level],
    async run(_signal, context) {
      contexts.push(context);
      context.gauge(level).set(7);
      assert.match(await registry.metrics(), /^example_level 7$/m);
    },
  });
  const { signal } = new AbortController();
  await task.run(signal);
  const [ended] = contexts;
  ended.gauge(level).set(1);
  ended.setReport({ warmth: { percent: 100 } });
  ended.setFindings([{ type: 'Example' }]);
  assert.deepEqual([host.reported(), host.findings([])], [{}, []]);
  assert.doesNotMatch(await registry.metrics(), /example_level/);
  await task.run(signal);
});

test('a failing task becomes a finding that names the task and the error', () => {
  const [finding] = new TaskHost({}).findings([
    { name: 'healthy', failures: 3, error: null },
    { name: 'example', failures: 1, error: 'broken' },
  ]);
  assert.equal(finding.type, 'TaskFailing');
  assert.match(finding.message, /failed: example \(broken\)$/);
});
