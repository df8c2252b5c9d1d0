/** docs/design/mysql-facts.md: our algebra of GTID sets says what the server's functions say. Every decision about void and acknowledged writes rests on it. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  containsGtids,
  formatGtidSet,
  intersectGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import * as fc from 'fast-check';
import type { RowDataPacket } from 'mysql2/promise';
import { findRealMysqld, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf } from '../../support/mysql/statement.ts';
import { testSeed } from '../../support/seed.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

const PAIRS = 400;
const UUIDS = ['3E11FA47-71ca-11e1-9e33-c80aa9429562', '4e11fa47-71ca-11e1-9e33-c80aa9429562'];

/** Few numbers, so that intervals meet, touch and overlap; and the largest that we read. */
const anInterval = fc
  .tuple(fc.integer({ min: 1, max: 30 }), fc.nat(8), fc.constantFrom(0, 0, 0, 2 ** 53 - 40))
  .map(([start, more, offset]) => `${offset + start}-${offset + start + more}`);
const aPart = fc
  .tuple(
    fc.constantFrom(...UUIDS),
    fc.constantFrom('', '', ':radondb', ':Zoo', ':_a1'),
    fc.array(anInterval, { minLength: 1, maxLength: 4 }),
  )
  .map(([uuid, tag, intervals]) => `${uuid}${tag}:${intervals.join(':')}`);
/** As a person may write it: in any order, in either case, twice. */
const aText = fc.array(aPart, { maxLength: 6 }).map((parts) => parts.join(' ,\n'));
/** Independent sets hardly ever contain each other. */
const aPair = fc
  .tuple(aText, aText, fc.boolean())
  .map(([a, b, whole]) => [a, whole ? `${a},${b}` : b] as const);

interface Answers {
  readonly union: string;
  readonly difference: string;
  readonly both: string;
  readonly contains: boolean;
}

const ASKED = `SELECT GTID_SUBTRACT(CONCAT(a, ',', b), '') AS \`union\`, GTID_SUBTRACT(a, b) AS difference,
  GTID_SUBTRACT(a, GTID_SUBTRACT(a, b)) AS \`both\`, GTID_SUBSET(a, b) AS contains
  FROM JSON_TABLE(?, '$[*]' COLUMNS (n FOR ORDINALITY, a TEXT PATH '$[0]', b TEXT PATH '$[1]')) AS pairs ORDER BY n`;

/** It begins a new line after each comma, and we do not. */
const answersIn = (row: RowDataPacket): Answers => ({
  union: String(row['union']).replaceAll('\n', ''),
  difference: String(row['difference']).replaceAll('\n', ''),
  both: String(row['both']).replaceAll('\n', ''),
  contains: Number(row['contains']) === 1,
});

function ours([a, b]: readonly [string, string]): Answers {
  const [left, right] = [parseGtidSet(a), parseGtidSet(b)];
  return {
    union: formatGtidSet(unionGtids(left, right)),
    difference: formatGtidSet(subtractGtids(left, right)),
    both: formatGtidSet(intersectGtids(left, right)),
    contains: containsGtids(right, left),
  };
}

describe('sets of GTIDs', { skip }, () => {
  it('are united, subtracted, intersected, compared and written by us as by the server, tags included (fact 8)', async () => {
    assert.ok('installation' in found);
    const seed = testSeed();
    const pairs = await fc.sample(aPair, { seed, numRuns: PAIRS });
    const sandbox = await openMysqldSandbox(found.installation);
    try {
      const admin = await adminOf(sandbox, await sandbox.running('a'));
      const [rows] = await admin.query<RowDataPacket[]>(ASKED, [JSON.stringify(pairs)]);
      admin.destroy();
      assert.equal(rows.length, PAIRS);
      const theirs = rows.map(answersIn);
      for (const [i, pair] of pairs.entries())
        assert.deepEqual(ours(pair), theirs[i], `SEED=${seed}: ${JSON.stringify(pair)}`);
      const contained = theirs.filter(({ contains }) => contains).length;
      assert.ok(contained > 0 && contained < PAIRS, 'one answer alone proves nothing');
    } finally {
      await sandbox.close();
    }
  });
});
