import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { quoteName } from '@radondb/mysql/sql';
import * as fc from 'fast-check';
import { parseEventStatement } from '../../../src/features/events/event-statement.ts';

const SEED = { seed: 22, numRuns: 300 };

describe('an event statement', () => {
  for (const [sql, status] of [
    ['CREATE DEFINER=`a`@`%` EVENT e ON SCHEDULE EVERY 1 DAY DO SET disable = 1', 'ENABLED'],
    [
      'CREATE EVENT IF NOT EXISTS e ON SCHEDULE AT @disable ON COMPLETION PRESERVE DO DO 1',
      'ENABLED',
    ],
    [
      '/*!50106 CREATE*/ /*!50117 DEFINER=event@10.0.%*/ /*!50106 EVENT e DISABLE DO DO 1 */',
      'DISABLED',
    ],
    ['alter definer = current_user() event e /* enable */ disable', 'DISABLED'],
    ['ALTER EVENT e -- DISABLE\n # DISABLE\n ENABLE', 'ENABLED'],
    ['ALTER EVENT "e" DISABLE ON SLAVE', 'REPLICA_SIDE_DISABLED'],
    ["ALTER EVENT shop . e COMMENT 'DISABLE'", null],
    ['ALTER EVENT e RENAME TO disable', null],
    ['ALTER DEFINER=`a`@`%`EVENT e ON SCHEDULE AT (@a.enable)DISABLE', 'DISABLED'],
  ]) {
    it(`${JSON.stringify(sql)} sets the status ${status}`, () => {
      const parsed = parseEventStatement(sql, 'shop');
      assert.deepEqual([parsed.event, parsed.status], [{ schema: 'shop', name: 'e' }, status]);
    });
  }

  it('is not found in other statements', () => {
    for (const sql of [
      '',
      'ALTER TABLE event DISABLE KEYS',
      'CREATE DEFINER=a@b PROCEDURE event() DO 1',
    ])
      assert.equal(parseEventStatement(sql, 'shop'), null);
  });

  it('yields any quoted name unchanged', async () => {
    const part = fc.oneof(fc.string({ maxLength: 4 }), fc.constantFrom('`', '/*', 'DO', '\n', 'é'));
    const name = fc.array(part, { minLength: 1 }).map((parts) => `x${parts.join('')}`);
    await fc.assert(
      fc.property(name, name, name, (schema, from, to) => {
        const sql = `ALTER EVENT ${quoteName(schema)}.${quoteName(from)} RENAME TO ${quoteName(to)} DISABLE`;
        assert.deepEqual(parseEventStatement(sql, 'shop'), {
          event: { schema, name: from },
          renamedTo: { schema: 'shop', name: to },
          status: 'DISABLED',
          ifNotExists: false,
        });
      }),
      SEED,
    );
  });

  it('is parsed to its end, whatever follows the name', async () => {
    await fc.assert(
      fc.property(
        fc.string(),
        (rest) => parseEventStatement(`ALTER EVENT e ${rest}`, 's') !== null,
      ),
      SEED,
    );
  });
});
