import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { XidOrder, xidOf } from '../../src/binlog/index.ts';

function isSound(...xids: readonly (readonly [number, string, string?])[]): boolean {
  const order = new XidOrder();
  for (const [formatId, global, branch = ''] of xids) {
    const data = Buffer.from(global + branch);
    order.add(xidOf({ formatId, globalLength: global.length, data }));
  }
  return order.isSound;
}

suite('XA transactions are found again by recovery', () => {
  test('with one format id, whatever their names', () => {
    assert.ok(isSound());
    assert.ok(isSound([1, 'a'], [1, 'bbbbbbbbbbbb'], [1, 'b', 'c']));
  });

  test('with several format ids, if a higher one never has a lower remainder', () => {
    assert.ok(isSound([3, 'bbbb'], [1, 'aa'], [1, 'aaa'], [7, 'bbbb', 'c']));
    assert.ok(isSound([1, 'same'], [2, 'same']));
    assert.equal(isSound([3, 'aa'], [1, 'aaa']), false, 'shorter');
    assert.equal(isSound([3, 'aa'], [1, 'aa', 'b']), false, 'no branch');
    assert.equal(isSound([3, 'aa'], [1, 'ab']), false, 'lower');
    assert.equal(isSound([1, 'ab'], [2, 'b'], [3, 'zz']), false, 'not only the neighbours');
  });

  test('comparing numerically, not as text', () => {
    assert.ok(isSound([9, 'a'], [10, 'b']));
    assert.equal(isSound([9, 'b'], [10, 'a']), false);
  });
});
