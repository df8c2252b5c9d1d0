import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Semaphore } from '../src/semaphore.ts';

const signal = new AbortController().signal;

/** Work that ends when it is told to. */
function aWork() {
  let end = (): void => {};
  const over = new Promise<void>((resolve) => {
    end = resolve;
  });
  return { over, end };
}

describe('the semaphore', () => {
  it('limits concurrency and admits waiters in order', async () => {
    const semaphore = new Semaphore(2);
    const works = [aWork(), aWork(), aWork(), aWork()];
    const begun: number[] = [];
    const all = works.map((work, n) =>
      semaphore.run(async () => {
        begun.push(n);
        await work.over;
      }, signal),
    );
    await Promise.resolve();
    assert.deepEqual(begun, [0, 1]);
    works[1]?.end();
    await all[1];
    assert.deepEqual(begun, [0, 1, 2]);
    for (const work of works) work.end();
    await Promise.all(all);
    assert.deepEqual(begun, [0, 1, 2, 3]);
  });

  it('releases the slot of failed work and rethrows its error', async () => {
    const semaphore = new Semaphore(1);
    const failed = semaphore.run(() => Promise.reject(new Error('no answer')), signal);
    const next = semaphore.run(() => Promise.resolve('in'), signal);
    await assert.rejects(failed, /no answer/);
    assert.equal(await next, 'in');
    assert.equal(await semaphore.run(() => Promise.resolve('free again'), signal), 'free again');
  });

  it('removes an aborted waiter without leaking its slot', async () => {
    const semaphore = new Semaphore(1);
    const work = aWork();
    const first = semaphore.run(() => work.over, signal);
    const gone = new AbortController();
    const second = semaphore.run(() => Promise.resolve('never'), gone.signal);
    const third = semaphore.run(() => Promise.resolve('in'), signal);
    gone.abort(new Error('the controller ends'));
    await assert.rejects(second, /the controller ends/);
    work.end();
    await first;
    assert.equal(await third, 'in');
    await assert.rejects(
      semaphore.run(() => Promise.resolve(), gone.signal),
      /the controller ends/,
    );
  });
});
