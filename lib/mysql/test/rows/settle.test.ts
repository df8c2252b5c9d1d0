import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ROUNDS_FOR_ROWS, settle } from '../../src/rows/settle.ts';

/**
 * A history of writes to four rows, of which a source and a replica have each applied a part. Time
 * passes with every call. The replica can be ahead, and may have one wrong row that is never
 * written.
 */
function replication(random: () => number, { hasWrongRow, values }) {
  const history = [new Map([['cold', 'right']])];
  const applied = { source: 0, target: 0 };
  const pass = () => {
    for (let writes = random() % 4; writes > 0; writes -= 1) {
      const next = new Map(history.at(-1));
      const [row, value] = [`hot${random() % 4}`, random() % values];
      if (value === 0) next.delete(row);
      else next.set(row, String(value));
      history.push(next);
    }
    for (const side of ['source', 'target'])
      applied[side] += random() % (history.length - applied[side]);
  };
  return {
    async read(side) {
      pass();
      const rows = new Map(history[applied[side]]);
      return hasWrongRow && side === 'target' ? rows.set('cold', 'wrong') : rows;
    },
    async catchUp(side) {
      const other = applied[side === 'source' ? 'target' : 'source'];
      applied[side] = Math.max(applied[side], other);
      return String(other);
    },
  };
}

test('rows that keep changing are never reported, and a wrong row always is', async () => {
  const numbers = fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity });
  const world = fc.record({ hasWrongRow: fc.boolean(), values: fc.constantFrom(2, 3, 1000) });
  await fc.assert(
    fc.property(numbers, world, async (stream, options) => {
      const sides = replication(() => stream.next().value, options);
      const { different } = await settle(sides, ROUNDS_FOR_ROWS);
      assert.deepEqual(different, options.hasWrongRow ? ['cold'] : []);
    }),
    { seed: 29, numRuns: 3000, endOnFailure: true },
  );
});

test('on a source that stands still, two rounds decide', async () => {
  let reads = 0;
  const read = async (side) => {
    reads += 1;
    return new Map(side === 'source' ? [['missing', '1']] : [['extra', '1']]);
  };
  const { different } = await settle({ read, catchUp: async () => 'same' }, ROUNDS_FOR_ROWS);
  assert.deepEqual([different, reads], [['missing', 'extra'], 5]);
});
