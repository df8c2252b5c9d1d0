import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planInPlace } from '../../src/accounts/restored.ts';

const name = { user: 'web', host: '%' };
const marked = (mark = {}, more = {}) => ({
  name,
  locked: false,
  mark: { owner: 'shop/web', uid: 'u', retained: false, ...mark },
  ...more,
});
const byHand = { name, locked: false, mark: null };
const unclaimed = { uid: null, fingerprint: null, retained: null };

function outcome(restored, ...current) {
  const { statements, orphans } = planInPlace([restored], current);
  const [{ do: _do, account: _account, ...change } = {}] = statements;
  return { ...change, ...(orphans.length > 0 && { reported: true }) };
}

describe('an account after a restore in place', () => {
  it('is unchanged if it still exists', () => {
    assert.deepEqual([outcome(marked(), marked()), outcome(byHand, byHand)], [{}, {}]);
  });

  it('is locked and reported if it was deleted', () => {
    assert.deepEqual(outcome(marked()), { locked: true, mark: unclaimed, reported: true });
    assert.deepEqual(outcome(byHand), { locked: true, reported: true });
  });

  it('stays locked if an administrator or an earlier restore has locked it since', () => {
    assert.deepEqual(outcome(byHand, { ...byHand, locked: true }), {
      locked: true,
      reported: true,
    });
  });

  it('stays open if it was retained', () => {
    assert.deepEqual(outcome(marked(), marked({ retained: true })), { mark: { retained: true } });
  });

  it('stays locked if it was kept only as a definer', () => {
    const mark = { ...unclaimed, retained: true };
    const definer = marked({ retained: true }, { locked: true });
    assert.deepEqual(outcome(marked(), definer), { locked: true, mark, reported: true });
  });

  it('stays locked and keeps its object if its namespace is no longer allowed', () => {
    assert.deepEqual(outcome(marked(), marked({}, { locked: true })), { locked: true });
  });

  it('does not accept a password that has been replaced since', () => {
    const restored = marked({ fingerprint: 'leaked' });
    const now = (mark, more) => marked({ fingerprint: 'new', ...mark }, more);
    const withoutOverlap = { locked: true, mark: { fingerprint: null } };
    assert.deepEqual(outcome(restored, now()), withoutOverlap);
    assert.deepEqual(outcome(restored, now({}, { locked: true })), withoutOverlap);
    assert.deepEqual(outcome(restored, now({ retained: true })), {
      locked: true,
      mark: { ...unclaimed, retained: true },
      reported: true,
    });
    assert.deepEqual(outcome(restored, restored), {});
  });

  it('is locked until a later object of the same namespace takes it over', () => {
    const later = (owner) => outcome(marked(), marked({ owner, uid: 'v' }));
    assert.deepEqual(later('shop/new'), { locked: true, mark: unclaimed });
    assert.deepEqual(later('other/web'), { locked: true, mark: unclaimed, reported: true });
  });
});
