/** The load history from samples to a report, through real files. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import { readHistory } from '@radondb/agent-client';
import {
  EMPTY_PERIOD,
  isPeriod,
  lastMoments,
  runningIn,
  statementOf,
  sumOf,
  UNUSED,
} from '@radondb/api/history';
import * as fc from 'fast-check';
import { HistoryFiles, readHistoryFiles } from '../../../src/features/history/files.ts';
import { shortened, takeMinutes } from '../../../src/features/history/minutes.ts';
import { HistoryWriter } from '../../../src/features/history/writer.ts';

const START = Date.parse('2027-01-01T00:00:00Z');
const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];

let [folder, warnings] = ['', []];
beforeEach(async () => {
  [folder, warnings] = [await mkdtemp(join(tmpdir(), 'radondb-history-')), []];
});
afterEach(() => rm(folder, { recursive: true }));

const periodAt = (atMs, text = 'SELECT ?', ms = 2_000) => ({
  ...EMPTY_PERIOD,
  atMs,
  ms,
  waits: { running: ms },
  statements: [{ ...UNUSED, statement: statementOf('shop', text), activeMs: ms }],
});
const newWriter = (maxBytes?) =>
  new HistoryWriter(new HistoryFiles(folder, maxBytes), { warn: (_, it) => warnings.push(it) });
const record = async (writer, fromMs, untilMs, text = (_atMs) => 'SELECT ?', ms = 2_000) => {
  for (let atMs = fromMs; atMs < untilMs; atMs += ms) {
    writer.add({ period: periodAt(atMs, text(atMs), ms), phase: 'a' });
    await writer.write(atMs + ms);
  }
};
const read = (sinceMs = 0, untilMs = START + 99 * DAY) =>
  readHistory('a', (_, work) => work((it) => readHistoryFiles(folder, it)), [{ sinceMs, untilMs }]);
const recordedMs = ({ entries }) => sumOf(entries.filter(isPeriod)).waits.running;

test('every sample is stored once, and those before an interruption one by one', async () => {
  const step = fc.record({
    ms: fc.integer({ min: 500, max: 6_000 }),
    change: fc.nat(40),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
      let [samples, atMs, phase] = [[], START, 0];
      const [stored, ends, all] = [[], [], []];
      for (const { ms, change } of steps) {
        if (change < 2) ends.push(atMs);
        if (change === 0) phase += 1;
        // The writer keeps looking while mysqld is down.
        for (let round = 0; change === 1 && round < 15; round += 1) {
          atMs += 2_000;
          const { done, rest } = takeMinutes(samples, atMs);
          stored.push(...done);
          samples = rest;
        }
        all.push(periodAt(atMs, 'SELECT ?', ms));
        atMs += ms;
        const { done, rest } = takeMinutes([...samples, { period: all.at(-1), phase }], atMs);
        stored.push(...done);
        samples = rest;
      }
      stored.push(...takeMinutes(samples, Number.POSITIVE_INFINITY).done);
      assert.deepEqual(sumOf(stored), sumOf(all));
      for (const endMs of [...ends, atMs])
        for (const last of all.filter((it) => it.atMs < endMs && it.atMs > endMs - 20_000))
          assert.ok(stored.some((it) => it.atMs === last.atMs && it.ms === last.ms));
      assert.ok(stored.length <= (atMs - START) / MINUTE + 45 * (ends.length + 1));
    }),
    { seed: 94 },
  );
});

test('a sample whose text was cut off at a value counts for its prepared statement', () => {
  const counted = {
    ...UNUSED,
    statement: statementOf('shop', 'UPDATE t SET v=? WHERE id=?'),
    calls: 9,
  };
  const samples = [
    periodAt(START, 'UPDATE t SET v=? ...'),
    { ...periodAt(START + 2_000), statements: [counted] },
  ];
  assert.deepEqual(shortened(sumOf(samples)).statements, [{ ...counted, activeMs: 2_000 }]);
});

test('a minute is one record, and the newest sample can be read at once', async () => {
  await record(newWriter(), START, START + 5 * MINUTE + 30_000);
  const history = await read();
  assert.deepEqual(
    history.entries.map((it) => it.ms),
    [...Array(5).fill(MINUTE), ...Array(15).fill(2_000)],
  );
  assert.deepEqual(history.warnings, []);
});

test('the last seconds of a killed agent survive, and only that counts as a crash', async () => {
  const endMs = START + 2 * MINUTE + 4_000;
  await record(newWriter(), START, endMs, (at) => (at < endMs - 6_000 ? 'SELECT ?' : 'CALL big'));
  for (const later of [MINUTE, 3 * MINUTE]) {
    const writer = newWriter();
    await record(writer, endMs + later, endMs + later + 10_000);
    await writer.close(endMs + later + 10_000);
  }
  const history = await read();
  assert.deepEqual(
    history.entries.filter((it) => !isPeriod(it)),
    [{ atMs: endMs, event: 'crash' }],
  );
  assert.equal(recordedMs(history), endMs - START + 20_000);
  const [last] = runningIn(lastMoments(history, endMs));
  assert.deepEqual([last.statement.text, last.activeMs], ['CALL big', 6_000]);
});

test('seven days are kept, compressed, and only the files of a period are sent', async () => {
  const writer = newWriter();
  for (let atMs = START; atMs < START + 8 * DAY; atMs += 6 * HOUR)
    await record(writer, atMs, atMs + 4_000);
  await writer.write(START + 8 * DAY);
  await writer.write(START + 8 * DAY + 2_000);
  const [oldest] = (await read()).entries;
  assert.equal(oldest.atMs, START + DAY);
  assert.equal((await readdir(folder)).filter((it) => it.endsWith('.gz')).length, 27);
  assert.equal(recordedMs(await read(START + 2 * DAY - HOUR, START + 2 * DAY + HOUR)), 4_000);
});

test('the oldest files go when the size limit is reached, and a large answer has pages', async () => {
  const writer = newWriter(3 * 1024 ** 2);
  const noise = () => randomBytes(300_000).toString('base64');
  for (let atMs = START; atMs < START + 20 * HOUR; atMs += HOUR + MINUTE)
    await record(writer, atMs, atMs + 2_000, noise);
  const sizes = (await readdir(folder)).map(async (it) => (await stat(join(folder, it))).size);
  assert.ok((await Promise.all(sizes)).reduce((a, b) => a + b) < 4.3 * 1024 ** 2);
  assert.ok((await readHistoryFiles(folder, { sinceMs: 0, untilMs: 2 * START })).next);
  const { entries } = await read();
  const hours = entries.map((it) => Math.floor((it.atMs - START) / HOUR));
  assert.ok(hours.length > 8 && hours[0] > 5);
  assert.deepEqual(
    hours,
    hours.map((_, index) => 20 - hours.length + index),
  );
});

test('damage loses only the damaged records', async () => {
  const writer = newWriter();
  await record(writer, START, START + 130 * MINUTE, undefined, 10_000);
  const whole = recordedMs(await read());
  const names = await readdir(folder);
  assert.equal(names.length, 4);
  for (const name of names) {
    const file = join(folder, name);
    const bytes = await readFile(file);
    const flipped = Buffer.from(bytes);
    flipped[bytes.length >> 1] ^= 1;
    const half = bytes.subarray(0, bytes.length >> 1);
    for (const damaged of [flipped, half, Buffer.alloc(999), Buffer.concat([half, bytes])]) {
      await writeFile(file, damaged);
      const ms = recordedMs(await read());
      assert.ok(ms <= whole && ms >= whole - 61 * MINUTE, name);
    }
    await writeFile(file, flipped);
    assert.match((await read()).warnings.join(), /damaged/);
    await writeFile(file, bytes);
  }
  await writeFile(join(folder, 'v1-recent.log'), randomBytes(5_000));
  await record(newWriter(), START + 3 * HOUR, START + 3 * HOUR + 4_000);
  assert.equal((await read()).entries.at(-1).atMs, START + 3 * HOUR + 2_000);
  assert.deepEqual(warnings, []);
});

test('what a full disk refuses is written when there is room again', async () => {
  const writer = newWriter();
  const file = join(folder, `v1-${START}.log`);
  await record(writer, START, START + 10_000);
  await symlink('/dev/full', file);
  await record(writer, START + 10_000, START + 5 * MINUTE);
  assert.deepEqual(warnings, ['cannot write the load history']);
  await rm(file);
  await record(writer, START + 5 * MINUTE, START + 6 * MINUTE);
  const history = await read();
  assert.equal(recordedMs(history), 6 * MINUTE);
  assert.equal(history.entries[0].statements[0].statement.text, 'SELECT ?');
});

test('a time that the clock passes twice counts once', async () => {
  const writer = newWriter();
  await record(writer, START, START + 10 * MINUTE);
  await record(writer, START + 5 * MINUTE, START + 15 * MINUTE);
  assert.equal(recordedMs(await read()), 15 * MINUTE);
});
