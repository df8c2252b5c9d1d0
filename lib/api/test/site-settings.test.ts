import assert from 'node:assert/strict';
import { test } from 'node:test';
import { comparedSettings, settingDifferences } from '../src/my-cnf/index.ts';

const between = (here, there) =>
  settingDifferences(comparedSettings(...here).changed, comparedSettings(...there).changed);

test('other spellings, explicit defaults and settings of performance are no difference', () => {
  const spelled = {
    'default-time-zone': 'UTC',
    autocommit: 1,
    max_allowed_packet: '64M',
    innodb_page_size: '16k',
    innodb_buffer_pool_size: '8G',
    character_set_server: 'UTF8MB4',
  };
  assert.deepEqual(comparedSettings(spelled), comparedSettings({}));
  assert.deepEqual(
    between(
      [{ default_time_zone: '+8:00', sql_mode: 'no_zero_date,ansi_quotes' }],
      [{ default_time_zone: '+08:00', sql_mode: 'ANSI_QUOTES,NO_ZERO_DATE' }],
    ),
    [],
  );
  assert.deepEqual(between([{}, '8.4'], [{ innodb_native_foreign_keys: true }, '9.7']), []);
});

test('a difference has both values, and the zone of the system counts', () => {
  assert.deepEqual(between([{ div_precision_increment: 6 }, '9.7', 'Asia/Tokyo'], [{}]), [
    { name: 'div_precision_increment', here: '6', there: '4' },
    { name: 'default_time_zone', here: 'Asia/Tokyo', there: '+00:00' },
  ]);
  assert.equal(
    comparedSettings({ lower_case_table_names: 1 }).fixed,
    'lower_case_table_names=1 and innodb_page_size=16384',
  );
});
