import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { Agent } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text as textOf } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import '../../../scripts/src/testing/seed-properties.ts';
import { fileURLToPath } from 'node:url';
import { SECRET_KEYS } from '@radondb/kube/webhook-certificates';
import { bundleProgram } from '../../../lib/binaries/src/bundle/bundle.ts';
import { hasMoreValues } from '../../src/http/body-bounds.ts';
import { aReview } from '../builders.ts';
import { fc } from '../fast-check.ts';
import { aSecret, call, review, type TestWebhook } from '../running.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const MANIFEST = new URL('../../../manifests/base/webhook.yaml', import.meta.url);

describe('the counted values of a body', () => {
  it('are never fewer than JSON.parse creates', async () => {
    const count = (value: unknown): number =>
      typeof value === 'object' && value !== null
        ? 1 + Object.values(value).reduce((sum: number, it) => sum + count(it), 0)
        : 1;
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const values = count(value);
        const body = Buffer.from(JSON.stringify(value));
        // The count is an estimate, which is at most twice the number of values.
        if (values > 1) assert.ok(hasMoreValues(body, Math.ceil(values / 2) - 1), String(body));
        assert.ok(!hasMoreValues(body, 2 * values), String(body));
      }),
    );
  });

  it('exclude the content of strings, even with escaped quotes', () => {
    const text = JSON.stringify({ a: '[,{'.repeat(1_000), b: '\\"[,\\\\"'.repeat(1_000) });
    assert.ok(!hasMoreValues(Buffer.from(text), 3));
  });
});

/** Bodies of 4 MiB that consist of many small values of one type. */
const HOSTILE: Readonly<Record<string, string>> = {
  lists: `[${'[],'.repeat(1_390_000)}[]]`,
  maps: `[${'{"a":1},'.repeat(500_000)}1]`,
  names: `{${Array.from({ length: 300_000 }, (_, n) => `"f${n}":{}`).join()}}`,
  'a review': JSON.stringify(
    aReview({ object: { spec: { x: Array.from({ length: 1_300_000 }, () => []) } } }),
  ),
  numbers: `[${'1,'.repeat(2_000_000)}1]`,
};

describe('the process, with the memory that its manifest gives it', () => {
  let child: ChildProcess;
  let webhook: TestWebhook;
  let directory: string;
  let options: string;
  let ended: number | string | null = null;

  async function start(nodeOptions) {
    const child = spawn(process.execPath, [join(directory, 'webhook.mjs')], {
      env: {
        RADONDB_WEBHOOK_HOST: '127.0.0.1',
        RADONDB_WEBHOOK_PORT: '0',
        RADONDB_WEBHOOK_HEALTH_PORT: '0',
        RADONDB_WEBHOOK_CERTIFICATES: directory,
        NODE_OPTIONS: nodeOptions,
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const errors = textOf(child.stderr);
    for await (const line of createInterface(child.stdout)) {
      const { port } = JSON.parse(line);
      if (port > 0) return { child, port };
    }
    assert.fail(`The webhook exited at its start with ${nodeOptions}: ${await errors}`);
  }

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'webhook-bodies-'));
    const secret = await aSecret();
    for (const key of [SECRET_KEYS.certificate, SECRET_KEYS.key])
      await writeFile(join(directory, key), secret[key] ?? '', { mode: 0o600 });
    // The image runs the bundle. The sources need another 8 MiB to strip their types.
    const program = { source: 'webhook/src/main.ts', file: 'webhook.mjs' };
    await writeFile(join(directory, program.file), (await bundleProgram(ROOT, program)).code);
    options = /--max-old-space-size=.*/.exec(await readFile(MANIFEST, 'utf8'))[0];
    const started = await start(options);
    const { port } = started;
    child = started.child;
    child.once('exit', (code, signal) => {
      ended = signal ?? code;
    });
    const ca = secret[SECRET_KEYS.authority] ?? '';
    const agent = new Agent({ keepAlive: true, maxSockets: 40, ca });
    webhook = { port, agent, ca } as unknown as TestWebhook;
  });
  after(async () => {
    webhook?.agent.destroy();
    child?.kill('SIGKILL');
    await rm(directory, { recursive: true });
  });

  // The validators grow with the schemas. As UTF-16, a body of 4 MiB and its value take 16 MiB.
  it('starts with 16 MiB of its heap to spare', async () => {
    const smaller = options.replace(/\d+/, (mib) => String(mib - 16));
    (await start(smaller)).child.kill('SIGKILL');
  });

  it('needs no burst of memory when V8 optimizes the validator', async () => {
    const peakMib = async () =>
      Number(/VmHWM:\s+(\d+)/.exec(await readFile(`/proc/${child.pid}/status`, 'utf8'))[1]) / 1024;
    const reviews = async (count) => {
      for (let sent = 0; sent < count; sent += 10)
        await Promise.all(Array.from({ length: 10 }, () => review(webhook, aReview())));
    };
    await reviews(100);
    const before = await peakMib();
    await reviews(3_000);
    const growth = (await peakMib()) - before;
    assert.ok(growth < 50, `the peak grew by ${growth} MiB`);
  });

  for (const [name, body] of Object.entries(HOSTILE)) {
    it(`refuses 4 MiB of ${name}, sixteen at a time, and answers others meanwhile`, async () => {
      const hostile = Array.from({ length: 16 }, () => call(webhook, { body }));
      const { allowed } = await review(webhook, aReview());
      assert.equal(typeof allowed, 'boolean');
      const statuses = (await Promise.all(hostile)).map(({ status }) => status);
      assert.equal(ended, null, 'the process lives');
      assert.deepEqual(new Set(statuses), new Set([413]));
    });
  }

  it('accepts many large, valid reviews at once', async () => {
    const annotations = { note: `${'x'.repeat(4_000_000)}表` };
    const object = { metadata: { name: 'demo', annotations }, spec: {} };
    const body = JSON.stringify(aReview({ object }));
    const answers = await Promise.all(Array.from({ length: 12 }, () => call(webhook, { body })));
    assert.equal(ended, null, 'the process lives');
    assert.deepEqual(new Set(answers.map(({ status }) => status)), new Set([200]));
  });
});
