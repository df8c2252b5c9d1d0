import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { freeBase } from './free-ports.ts';

const MAIN = path.join(import.meta.dirname, '../../examples/key-value/main.ts');
const DEADLINE_MS = 30_000;

class Store {
  readonly #children = new Map<number, ChildProcess>();
  readonly #root: string;
  readonly #ports: { readonly raft: number; readonly http: number };

  private constructor(root: string, ports: { raft: number; http: number }) {
    this.#root = root;
    this.#ports = ports;
  }

  static async start(t: TestContext): Promise<Store> {
    const root = await mkdtemp(path.join(tmpdir(), 'raft-kv-'));
    const base = await freeBase();
    const store = new Store(root, { raft: base, http: base + 3 });
    t.after(async () => {
      await Promise.all([...store.#children.keys()].map((id) => store.kill(id)));
      await rm(root, { recursive: true, force: true });
    });
    await Promise.all([1, 2, 3].map((id) => store.run(id)));
    return store;
  }

  async run(id: number): Promise<void> {
    const child = spawn(
      process.execPath,
      ['--conditions=@radondb/source', MAIN, `${id}`, this.#root],
      {
        env: {
          ...process.env,
          KV_RAFT_PORT: `${this.#ports.raft}`,
          KV_HTTP_PORT: `${this.#ports.http}`,
        },
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    this.#children.set(id, child);
    await once(child.stdout!, 'readable');
    assert.notEqual(child.stdout!.read(), null, `node ${id} ended before it was ready`);
  }

  async kill(id: number): Promise<void> {
    const child = this.#children.get(id);
    this.#children.delete(id);
    if (child === undefined || child.exitCode !== null) return;
    const gone = once(child, 'exit');
    child.kill('SIGKILL');
    await gone;
  }

  /** Retries on 503, which means that the request had no effect. */
  async ask(
    id: number,
    key: string,
    init: RequestInit = {},
  ): Promise<{ status: number; body: Record<string, unknown> }> {
    const end = Date.now() + DEADLINE_MS;
    for (;;) {
      const response = await fetch(`http://127.0.0.1:${this.#ports.http + id}/${key}`, init);
      const body = (await response.json()) as Record<string, unknown>;
      if (response.status !== 503 || Date.now() > end) return { status: response.status, body };
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }
}

describe('the key-value store of the examples', () => {
  it('keeps acknowledged writes when a node dies, and serves them from the others', async (t) => {
    const store = await Store.start(t);
    const put = (id: number, value: string, headers: Record<string, string> = {}) =>
      store.ask(id, 'greeting', { method: 'PUT', body: value, headers });
    const first = await put(1, 'hello');
    assert.equal(first.status, 200);
    assert.deepEqual((await store.ask(2, 'greeting')).body, {
      value: 'hello',
      version: first.body['version'],
    });
    const stale = await put(3, 'no', { 'if-match': '0' });
    assert.deepEqual([stale.status, stale.body['version']], [412, first.body['version']]);
    const second = await put(3, 'again', { 'if-match': `${first.body['version']}` });
    assert.equal(second.status, 200);

    await store.kill(1);
    assert.equal((await store.ask(2, 'greeting')).body['value'], 'again');
    assert.equal((await store.ask(3, 'other', { method: 'PUT', body: 'x' })).status, 200);
    await store.run(1);
    assert.equal((await store.ask(1, 'other')).body['value'], 'x');
    assert.equal((await store.ask(1, 'greeting', { method: 'DELETE' })).status, 200);
    assert.equal((await store.ask(2, 'greeting')).status, 404);
  });
});
