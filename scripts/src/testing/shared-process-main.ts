/**
 * Runs test files one after another, so that they load and compile the source only once. For each
 * request on descriptor 3 it answers with a line, or exits if the next file needs a new process.
 */
import { appendFileSync, readSync, writeSync } from 'node:fs';
import { resolve } from 'node:path';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import reportEvents from './event-reporter.ts';
import { reportFileLeaks } from './file-leaks.ts';
import './seed-properties.ts';

export type SharedProcessRequest = { readonly file: string; readonly records: string };

const CHANNEL = 3;

/** Blocks, because a socket would keep the event loop alive, and a file ends when that is empty. */
function nextRequest(): SharedProcessRequest | null {
  const buffer = Buffer.alloc(16_384);
  const length = readSync(CHANNEL, buffer);
  return length === 0
    ? null
    : (JSON.parse(buffer.toString('utf8', 0, length)) as SharedProcessRequest);
}

async function runFile({ file, records }: SharedProcessRequest): Promise<void> {
  const path = resolve(file);
  const text = new spec();
  text.pipe(process.stdout, { end: false });
  async function* events() {
    for await (const event of run({ files: [path], isolation: 'none' })) {
      if (event.type === 'test:fail' && event.data.todo === undefined) process.exitCode = 1;
      text.write(event);
      // Node makes up a test with the file's name when the file has none.
      if (event.type !== 'test:pass' || event.data.name !== path) yield event;
    }
  }
  for await (const line of reportEvents(events())) appendFileSync(records, line);
  await new Promise((ended) => text.end().once('end', ended));
  // Node ignores an error that a file throws after its first test. Another import throws it again.
  await import(pathToFileURL(path).href);
}

const surroundings = (): string =>
  JSON.stringify([process.cwd(), { ...process.env, NODE_TEST_WORKER_ID: '' }]);

const atStart = surroundings();
for (let request = nextRequest(); request !== null; request = nextRequest()) {
  // The last file ended in `beforeExit`, which is emitted again only after a turn of the event loop.
  await setImmediate();
  await runFile(request);
  reportFileLeaks();
  if (process.exitCode || surroundings() !== atStart) break;
  writeSync(CHANNEL, '\n');
}
process.exit();
