import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Operation } from './operation.ts';
import { checkRegisters, type RegisterVerdict } from './register-checker.ts';
import { INITIAL_VALUE } from './register-history.ts';

const WRITER = 1;
const READER = 9;

function swap(
  at: [number, number | null],
  [old, value]: [number, number],
  outcome: Operation['outcome'] = 'ok',
): Operation {
  const op = { kind: 'compare-and-set', register: 0, old, value } as const;
  return { process: WRITER, op, invokedAtNs: at[0], completedAtNs: at[1], outcome };
}

function read(at: [number, number], value: number, process = READER): Operation {
  const op = { kind: 'read-register', register: 0, value } as const;
  return { process, op, invokedAtNs: at[0], completedAtNs: at[1], outcome: 'ok' };
}

/** What is wrong, by its name. */
function findings(operations: readonly Operation[], end: number): Partial<RegisterVerdict> {
  const verdict = checkRegisters(operations, [{ register: 0, value: end }]);
  const wrong = Object.entries(verdict).filter(([, it]) => Array.isArray(it) && it.length > 0);
  return Object.fromEntries(wrong);
}

describe('the check of a register', () => {
  const first = swap([10, 20], [INITIAL_VALUE, 1]);

  it('accepts a write of unknown outcome as applied or not, and later writes that build on it', () => {
    const unknown = swap([30, null], [1, 2], 'unknown');
    assert.deepEqual(findings([first, unknown], 1), {});
    assert.deepEqual(findings([first, unknown], 2), {});
    assert.deepEqual(findings([first, unknown, swap([90, 99], [2, 3])], 3), {});
  });

  it('reports a fork and a lost write when two writes replace the same value', () => {
    const others = [swap([30, 40], [1, 2]), swap([50, 60], [1, 3])];
    assert.deepEqual(findings([first, ...others], 3), { lost: [2], forks: [1] });
  });

  it('reports a lost write when a write of unknown outcome has bypassed it', () => {
    const others = [swap([30, 40], [1, 2]), swap([50, null], [1, 3], 'unknown')];
    assert.deepEqual(findings([first, ...others], 3), { lost: [2] });
  });

  it('reports a value that nobody wrote, or whose write failed, as a phantom', () => {
    assert.deepEqual(findings([first, swap([30, 40], [7, 8])], 8), { lost: [1], phantoms: [7] });
    const failed = swap([30, 40], [1, 2], 'fail');
    assert.deepEqual(findings([first, failed, swap([50, 60], [2, 3])], 3), { phantoms: [2] });
  });

  it('reports a cycle of values, and terminates', () => {
    const circle = [swap([10, 20], [2, 1]), swap([30, 40], [1, 2])];
    assert.deepEqual(findings(circle, 2), { reordered: [1] });
  });

  it('refuses a history that writes a value twice', () => {
    assert.throws(() => findings([first, first], 1), { code: 'INVALID_HISTORY' });
  });
});

describe('reads of a register', () => {
  const writes = [swap([10, 20], [INITIAL_VALUE, 1]), swap([30, 40], [1, 2])];

  it('may see or miss what overlaps them', () => {
    for (const value of [1, 2])
      assert.deepEqual(findings([...writes, read([35, 45], value)], 2), {});
  });

  it('are stale when they miss what was acknowledged before, and say since when', () => {
    const stale = (process: number, own: boolean): object => ({
      stale: [{ register: 0, process, own, ageNs: 60 }],
    });
    assert.deepEqual(findings([...writes, read([100, 110], 1)], 2), stale(READER, false));
    assert.deepEqual(findings([...writes, read([100, 110], 1, WRITER)], 2), stale(WRITER, true));
  });
});
