/** Import compares names with those of existing tables, so it must read them as the server does. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTED_SQL, decode } from '@radondb/mysql/sql';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const REFUSED = ['dec8', 'geostd8', 'keybcs2', 'swe7'];
/** How many letters MySQL maps differently than the standards, such as the kana of big5. */
const OWN_MAPPINGS = { big5: 249, cp866: 2, greek: 2, macroman: 1 };

test('letters and digits are read as MySQL reads them', {
  skip,
}, async (t) => {
  const sandbox = await openMysqldSandbox(found.installation);
  t.after(() => sandbox.close());
  const { server } = await sandbox.running('demo-0');
  const rows = (sql) =>
    server.sql.write({ what: 'test', deadlineMs: 120_000, signal: NEVER }, (it) => it.rows(sql));
  const sets = await rows(
    `SELECT CHARACTER_SET_NAME AS charset, MAXLEN AS width FROM information_schema.CHARACTER_SETS
     WHERE CHARACTER_SET_NAME NOT REGEXP '^(utf|ucs|binary)'`,
  );
  const differences = {};
  for (const { charset, width } of sets) {
    const letters = await rows(
      `WITH RECURSIVE b (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM b WHERE n < 255),
         c (bytes) AS (SELECT CHAR(n) FROM b ${width > 1 ? 'UNION ALL SELECT CHAR(x.n, y.n) FROM b x, b y WHERE x.n > 127' : ''})
       SELECT HEX(bytes) AS hex, CONVERT(CONVERT(bytes USING ${charset}) USING utf8mb4) AS text FROM c`,
    );
    const read = ({ hex }) =>
      decode(Buffer.from(hex, 'hex').toString('latin1'), { ...ACCEPTED_SQL, charset });
    const different = () =>
      letters.filter((it) => /^[\p{L}\p{N}]$/u.test(it.text) && read(it) !== it.text);
    if (REFUSED.includes(charset)) assert.throws(different, { name: 'InputError' }, charset);
    else if (different().length > 0) differences[charset] = different().length;
  }
  assert.deepEqual(differences, OWN_MAPPINGS);
});
