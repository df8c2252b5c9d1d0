/** A table restore gives back generated SQL exactly, whatever the settings of the server. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { openTransfer } from '../../support/backup/table-transfer.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { testSeed } from '../../support/seed.ts';
import { TYPES } from '../../support/workloads/column-values.ts';
import { contentOf, ordinarySql } from '../../support/workloads/ordinary-sql.ts';

const seed = testSeed();
const STEPS = 15;
const SETTINGS = [
  ['Asia/Tokyo', 'latin1', 'TRADITIONAL,TIME_TRUNCATE_FRACTIONAL', undefined],
  ['Europe/Berlin', 'gbk', 'ANSI,NO_BACKSLASH_ESCAPES', "REPLICATE_WILD_DO_TABLE = ('shop.%')"],
  [
    '-03:30',
    'utf8mb4',
    'PAD_CHAR_TO_FULL_LENGTH,NO_UNSIGNED_SUBTRACTION',
    'REPLICATE_DO_DB = (shop)',
  ],
];

async function allTypes(own: number): Promise<string[]> {
  const names = TYPES.map((_, at) => `c${at}`);
  const row = fc.tuple(...TYPES.map(([, value]) => fc.option(value, { nil: 'NULL' })));
  return [
    "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'",
    `CREATE TABLE gen_types (id SERIAL, ${TYPES.map(([type], at) => `c${at} ${type}`)}) CHARSET utf8mb4`,
    `INSERT INTO gen_types (id, ${names}) VALUES ${(await fc.sample(row, { seed: own, numRuns: 300 })).map((it, id) => `(${id}, ${it})`)}`,
  ];
}

/** A column prints its character set once it has been created with an explicit collation. */
async function read(server) {
  const content = JSON.stringify(await server.session((rows) => contentOf(rows, 'shop')));
  return JSON.parse(content.replaceAll(/CHARACTER SET \w+ (?=COLLATE)/g, ''));
}

for (const series of [
  ['9.7', '9.7'],
  ['8.4', '8.4'],
  ['8.4', '9.7'],
] as const) {
  const [from, to] = await Promise.all(series.map(serverOfSeries));
  describe(`a restore from ${series.join(' to ')}`, { skip: from.skip || to.skip }, () => {
    it(`is exact on the primary and on a consumer (seed ${seed})`, async (t) => {
      const { scratch, live, replica, ...servers } = await openTransfer(
        from.installation,
        to.installation,
      );
      t.after(servers.close);
      for (const [at, [zone, charset, mode, filter]] of SETTINGS.entries()) {
        for (const server of [scratch, live, replica])
          await server(
            `SET GLOBAL time_zone = '${zone}', character_set_server = ${charset}, sql_mode = '${mode}'`,
          );
        await servers.filter();
        await servers.filter(filter);
        await servers.both('DROP DATABASE shop');
        const steps = ordinarySql(seed + at, { hasFragile: true })
          .take(STEPS)
          .toArray();
        await scratch(
          'CREATE DATABASE shop',
          'USE shop',
          ...steps.flat(),
          ...(await allTypes(seed + at)),
        );
        const expected = await read(scratch);
        for (const overwrite of [false, true]) {
          await servers.restore(
            { database: 'shop', overwrite },
            { hasConsumers: filter !== undefined },
          );
          const kept = (await live("SHOW TABLES FROM shop LIKE 'radondb~2%'")).flat();
          assert.equal(kept.length > 0, overwrite);
          if (overwrite) await live('USE shop', `DROP TABLE ${kept.map((it) => `\`${it}\``)}`);
          await servers.replicated();
          for (const server of [live, replica]) {
            assert.deepEqual(await read(server), expected);
            assert.deepEqual(await server("SHOW TABLES FROM shop LIKE 'radondb%'"), []);
          }
        }
      }
    });
  });
}
