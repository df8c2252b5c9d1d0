import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { Batcher, BatchWriter, BURST_BYTES } from '../../../src/features/logs/batch.ts';
import { FileTail } from '../../../src/features/logs/file-tail.ts';

const ORIGIN = { cluster: 'demo', member: 'demo-0' };
const aRecord = () => ({ type: 'audit', level: 30, time: 1, msg: 'x'.repeat(1_000) });

function aLog(t) {
  const folder = fs.mkdtempSync(join(tmpdir(), 'radondb-tail-'));
  t.after(() => fs.rmSync(folder, { recursive: true }));
  const [current, previous, position] = ['log', 'log.1', 'position'].map((it) => join(folder, it));
  return { current, previous, position };
}

async function readAll(tail) {
  const lines = [];
  for (let chunk = await tail.read(); chunk !== null; chunk = await tail.read())
    lines.push(...chunk.lines.map((line) => line.text));
  return lines;
}

test('lines that are written to a replaced file are read before the new file', async (t) => {
  const files = aLog(t);
  const tail = new FileTail(files);
  assert.deepEqual(await readAll(tail), []);
  fs.writeFileSync(files.current, 'one\ntw');
  assert.deepEqual(await readAll(tail), ['one']);
  fs.renameSync(files.current, files.previous);
  fs.writeFileSync(files.current, '');
  assert.deepEqual(await readAll(tail), []);
  fs.appendFileSync(files.previous, 'o\nthree\n');
  fs.appendFileSync(files.current, 'four\n');
  assert.deepEqual(await readAll(tail), ['two', 'three', 'four']);
  await tail.close();
});

test('a log that is copied and truncated loses no line', async (t) => {
  const files = aLog(t);
  const tail = new FileTail(files);
  fs.writeFileSync(files.current, 'a long first line\n');
  await readAll(tail);
  fs.appendFileSync(files.current, 'two\n');
  fs.copyFileSync(files.current, files.previous);
  fs.writeFileSync(files.current, 'three\n');
  assert.deepEqual(await readAll(tail), ['two', 'three']);
  await tail.close();
});

test('a new reader continues at the saved position, even after a rotation', async (t) => {
  const files = aLog(t);
  fs.writeFileSync(files.current, 'one\ntw');
  const first = new FileTail(files);
  await readAll(first);
  await first.close();
  fs.appendFileSync(files.current, 'o\n');
  fs.renameSync(files.current, files.previous);
  fs.writeFileSync(files.current, 'three\n');
  const second = new FileTail(files);
  assert.deepEqual(await readAll(second), ['two', 'three']);
  await second.close();
});

test('a stale previous file is released once the current one has content', async (t) => {
  const files = aLog(t);
  fs.writeFileSync(files.previous, 'from before a clone\n');
  fs.writeFileSync(files.current, '');
  const tail = new FileTail(files, async () => fs.rmSync(files.previous, { force: true }));
  await readAll(tail);
  fs.appendFileSync(files.current, 'one\n');
  assert.deepEqual(await readAll(tail), ['one']);
  await tail.close();
  assert.equal(fs.existsSync(files.previous), false);
});

test('a flood is dropped and counted, and does not displace other events', () => {
  const batcher = new Batcher('audit', ORIGIN);
  batcher.take(0);
  for (let i = 0; i < 5_000; i += 1) batcher.add('login', aRecord);
  batcher.add('ddl', () => ({ ...aRecord(), msg: 'DROP' }));
  const batch = batcher.take(1_000);
  assert.equal(batch.records + batch.dropped, 5_001);
  assert.ok(batch.text.length < BURST_BYTES + 2_000);
  assert.match(batch.text, /"DROP"/);
  batcher.add('login', aRecord);
  assert.equal(batcher.take(1_001).records, 1);
});

test('records that the output refuses are counted, and reported when it recovers', () => {
  const written = [];
  let [isBlocked, counted] = [true, 0];
  const writer = new BatchWriter({
    origin: ORIGIN,
    offer: (lines) => !isBlocked && written.push(JSON.parse(lines)) > 0,
    count: (_type, dropped) => {
      counted += dropped;
    },
  });
  writer.write({ type: 'slow', text: '{}\n{}\n', records: 2, dropped: 3 }, 10_000);
  isBlocked = false;
  for (const nowMs of [11_000, 20_000])
    writer.write({ type: 'slow', text: '', records: 0, dropped: 0 }, nowMs);
  assert.deepEqual([counted, written.map(({ dropped }) => dropped)], [5, [5]]);
});

test('with a blocked standard output, file I/O continues and the process can exit', async (t) => {
  const script = `
    import { stat } from 'node:fs/promises';
    import { standardOutput } from '${new URL('../../../src/standard-output.ts', import.meta.url).href}';
    const output = standardOutput();
    let refused = 0;
    for (let i = 0; i < 4_000; i += 1) if (!output.offer('x'.repeat(999) + '\\n')) refused += 1;
    output.write('the agent still has room\\n');
    const droppedAtFirst = output.takeDropped();
    for (let i = 0; i < 4_000; i += 1) output.write('y'.repeat(999) + '\\n');
    for (let i = 0; i < 20; i += 1) await stat('/');
    console.error(JSON.stringify([refused > 0, droppedAtFirst, output.takeDropped() > 0]));
    process.exit(0);`;
  // With one thread in the pool, a blocked write would stop every other file operation.
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    env: { UV_THREADPOOL_SIZE: '1' },
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: 20_000,
  });
  t.after(() => child.stdout.destroy());
  const [report, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')]);
  assert.deepEqual([code, report], [0, '[true,0,true]\n']);
});

test('the losses of audited accounts are reported for each account', () => {
  const batcher = new Batcher('audit', ORIGIN);
  const [alice, bob] = [{ user: 'alice~1', person: 'alice' }, { user: 'bob' }];
  for (let i = 0; i < 1_000; i += 1) batcher.keep(alice, aRecord());
  batcher.drop(bob);
  batcher.add('login', aRecord);
  assert.deepEqual([batcher.isOverRate(alice), batcher.isOverRate(bob)], [true, false]);
  const written = [];
  const offer = (lines) => lines.length < 500 && written.push(JSON.parse(lines)) > 0;
  new BatchWriter({ origin: ORIGIN, offer, count: () => {} }).write(batcher.take(0), 10_000);
  assert.deepEqual(
    written.map(({ user, person, dropped }) => [user, person, dropped]),
    [
      [undefined, undefined, 1],
      ['alice~1', 'alice', 1_000],
      ['bob', undefined, 1],
    ],
  );
});

test('a marked tail returns only what was written before the mark, and keeps long lines', async (t) => {
  const files = aLog(t);
  const long = 'x'.repeat(2 * 1024 ** 2);
  fs.writeFileSync(files.previous, 'unread\n');
  fs.writeFileSync(files.current, `keep${long}\nskip${long}\n`);
  const tail = new FileTail(files, undefined, (start) => start.startsWith('keep'));
  await tail.mark();
  assert.deepEqual(await readAll(tail), ['unread']);
  await tail.mark();
  fs.appendFileSync(files.current, 'late\n');
  const lines = [];
  for (let chunk = await tail.read(); chunk !== null; chunk = await tail.read())
    lines.push(...chunk.lines);
  assert.deepEqual(
    lines.map(({ whole }) => whole?.toString() === `keep${long}`),
    [true, false],
  );
  assert.equal(await tail.mark(), 5);
  assert.deepEqual(await readAll(tail), ['late']);
  await tail.close();
});
