import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  findMemoryCgroup,
  parseHeldBytes,
  parseOomKills,
} from '../../../src/config/memory-cgroup.ts';
import { oomKills } from '../../../src/features/memory/oom-kills.ts';

test('counters are read in any order, and similar names are ignored', async () => {
  const names = ['anon', 'anon_thp', 'inactive_anon', 'file', 'total_rss', 'total_rss_huge'];
  const events = ['oom', 'oom_kill', 'oom_kill_disable', 'oom_group_kill'];
  const counters = fc.dictionary(
    fc.constantFrom(...names, ...events),
    fc.bigInt(0n, 2n ** 44n).map(Number),
  );
  await fc.assert(
    fc.property(counters, (values) => {
      const text = Object.entries(values)
        .map((it) => `${it.join(' ')}\n`)
        .join('');
      assert.equal(parseHeldBytes(text), (values['anon'] ?? 0) + (values['total_rss'] ?? 0));
      assert.equal(parseOomKills(text), values['oom_kill'] ?? 0);
    }),
    { seed: 1 },
  );
});

for (const [own, events, limit, unlimited] of [
  ['0::/', 'memory.events', 'memory.max', 'max'],
  [
    '4:memory:/pods/a\n0::/',
    'memory/memory.oom_control',
    'memory/memory.limit_in_bytes',
    '9223372036854771712',
  ],
])
  test(`kills and the limit are read from ${events} and ${limit}`, (t) => {
    const root = mkdtempSync(join(tmpdir(), 'radondb-cgroup-'));
    t.after(() => rmSync(root, { recursive: true }));
    for (const [file, text] of [
      ['proc/self/cgroup', own],
      [`sys/fs/cgroup/${limit}`, unlimited],
      [`sys/fs/cgroup/${dirname(events)}/memory.stat`, ''],
      [`sys/fs/cgroup/${events}`, 'oom_kill 2\n'],
    ]) {
      mkdirSync(dirname(join(root, file)), { recursive: true });
      writeFileSync(join(root, file), text);
    }
    assert.equal(findMemoryCgroup(root).oomKills(), 2);
    assert.equal(findMemoryCgroup(root).limitBytes(), null);
    writeFileSync(join(root, 'sys/fs/cgroup', limit), '4294967296\n');
    assert.equal(findMemoryCgroup(root).limitBytes(), 2 ** 32);
    assert.equal(findMemoryCgroup(root).usableBytes(), 2 ** 32);
    writeFileSync(join(root, 'sys/fs/cgroup', dirname(limit), 'memory.high'), '4096\n');
    assert.equal(findMemoryCgroup(root).usableBytes(), 4096);
    assert.equal(findMemoryCgroup(root).limitBytes(), 2 ** 32);
  });

const { pid } = process;
for (const [name, kills, pids, expected] of [
  ['mysqld ends with a kill', [3, 4], [pid, null], [{ oomKilledAtMs: 7 }]],
  ['mysqld ends without one', [3, 3], [pid, null], []],
  ['a worker is killed, and mysqld ends later', [3, 4, 4], [pid, pid, null], []],
])
  test(name, async () => {
    const stop = new AbortController();
    const reports = [];
    const mysqldPid = () => {
      if (pids.length === 1) stop.abort();
      return pids.shift();
    };
    await oomKills(() => ({ oomKills: () => kills.shift() })).run(stop.signal, {
      view: { mysqldPid },
      clock: { unixMs: () => 7 },
      log: { warn() {}, error() {} },
      setReport: (fields) => reports.push(fields),
    });
    assert.deepEqual(reports, expected);
  });
