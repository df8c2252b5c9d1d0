import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkConfig } from '@radondb/api';
import { checkWorkable, MEMBER_DEFAULTS } from '@radondb/api/my-cnf';
import * as fc from 'fast-check';
import moment from 'moment-timezone';
import { parse } from 'yaml';
import { compareSettings } from '../src/check/setting-rules.ts';
import { sampleTimes } from '../src/check/time-zone.ts';

const TIMES = sampleTimes(Date.UTC(2025, 5, 1));

function compare(variables, target = {}, zone = 'UTC') {
  const source = {
    variables: new Map(Object.entries({ ...MEMBER_DEFAULTS, ...variables })),
    defaultCollation: 'latin1_swedish_ci',
    offsets: TIMES.map((ms) => [ms, moment.tz(ms, zone).utcOffset()]),
  };
  return compareSettings(source, { series: '9.7', ...target });
}
const reasons = (findings) => findings.map(({ severity, reason }) => `${severity} ${reason}`);

test('a source with the defaults of MySQL has no finding', () => {
  assert.deepEqual(compare({}), []);
  assert.deepEqual(compare({}, { config: {} }), []);
});

test('another time zone is an error unless the spec sets one', () => {
  const inChina = (target) => reasons(compare({ time_zone: '+08:00' }, target, 'Etc/GMT-8'));
  assert.deepEqual(inChina({}), ['error TimeZoneDiffers']);
  assert.deepEqual(inChina({ config: { default_time_zone: 'SYSTEM' } }), [
    'warning TimeZoneDiffers',
  ]);
  assert.deepEqual(inChina({ config: { 'default-time-zone': '+8:00' } }), []);
  assert.deepEqual(inChina({ systemTimeZone: 'Etc/GMT-8' }), []);
  assert.deepEqual(reasons(compare({}, { systemTimeZone: 'Europe/London' })), [
    'error TimeZoneDiffers',
  ]);
});

test('the suggested zone has the rules of the source, whatever the source calls it', () => {
  const suggested = (time_zone, zone) =>
    compare({ time_zone }, {}, zone)[0].config.default_time_zone;
  assert.equal(suggested('SYSTEM', 'Asia/Shanghai'), 'Asia/Shanghai');
  assert.equal(suggested('SYSTEM', 'America/Sao_Paulo'), 'America/Sao_Paulo');
  assert.equal(suggested('SYSTEM', 'Asia/Kolkata'), '+05:30');
  assert.equal(suggested('posix/Europe/Vienna', 'Europe/Vienna'), 'Europe/Vienna');
  assert.equal(suggested('US/Eastern', 'America/New_York'), 'US/Eastern');
  assert.equal(suggested('our office', 'Europe/London'), 'Europe/London');
});

test('a source that ignores the case of table names needs a cluster that does', () => {
  const source = { lower_case_table_names: '2' };
  const [{ severity, config }] = compare(source);
  assert.deepEqual([severity, config], ['error', { lower_case_table_names: '1' }]);
  assert.deepEqual(compare(source, { config: { 'lower-case-table-names': 1 } }), []);
});

test('other spellings of the same value, and higher limits, are no difference', () => {
  const source = {
    autocommit: 'OFF',
    group_concat_max_len: '1048576',
    character_set_server: 'latin1',
    collation_server: 'latin1_swedish_ci',
    wait_timeout: '60',
    sql_mode:
      'STRICT_TRANS_TABLES,STRICT_ALL_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,TRADITIONAL,NO_AUTO_CREATE_USER,NO_ENGINE_SUBSTITUTION',
  };
  const config = {
    autocommit: false,
    'group-concat-max-len': '1M',
    character_set_server: 'LATIN1',
    local_infile: 1,
    sql_mode: 'traditional',
  };
  assert.deepEqual(compare(source, { config }), []);
});

test('a collation is printed together with its character set', () => {
  const source = { character_set_server: 'utf8mb4', collation_server: 'utf8mb4_general_ci' };
  assert.deepEqual(compare(source)[0].config, source);
});

test('what a spec cannot set is named with advice, and not printed to paste', () => {
  const source = { mandatory_roles: 'reader', init_connect: 'CALL mysql.store_time_zone' };
  const [{ reason, objects, fix, config }, ...others] = compare(source);
  assert.deepEqual([reason, config, others], ['SettingsUnsupported', undefined, []]);
  assert.deepEqual(objects, ['init_connect=CALL mysql.store_time_zone', 'mandatory_roles=reader']);
  assert.match(fix, /Grant these roles/);
});

test('the printed lines are YAML that admission accepts, and leave no difference', async () => {
  const sets = fc.constantFrom(
    ['utf8', 'utf8_bin'],
    ['utf8mb4', 'utf8mb4_general_ci'],
    ['latin1', 'latin1_swedish_ci'],
  );
  const variables = fc.record(
    {
      init_connect: fc.string({ unit: fc.constantFrom(...'SET @a=1;:"\'#\\\n é\x1b{') }),
      sql_mode: fc.subarray(['ANSI_QUOTES', 'ORACLE', 'NO_AUTO_CREATE_USER']).map(String),
      group_concat_max_len: fc.bigInt(4n, 2n ** 64n - 1n).map(String),
      max_allowed_packet: fc.integer({ min: 1024, max: 2 ** 30 }).map(String),
      activate_all_roles_on_login: fc.constantFrom('ON', 'OFF'),
    },
    { requiredKeys: [] },
  );
  const property = fc.property(
    variables,
    sets,
    (some, [character_set_server, collation_server]) => {
      const source = { ...some, character_set_server, collation_server };
      const { fix, config } = compare(source).find(({ reason }) => reason === 'SettingsDiffer');
      assert.deepEqual(parse(fix)['Set in spec.mysql.config'], config);
      assert.deepEqual([...checkConfig(config, '9.7'), ...checkWorkable(config)], []);
      assert.ok(!reasons(compare(source, { config })).includes('warning SettingsDiffer'));
    },
  );
  await fc.assert(property, { seed: 38, numRuns: 100 });
});

test('another foreign key mode is a warning, without lines that would select the unsafe one', () => {
  const native = { innodb_native_foreign_keys: 'ON', enable_cascade_triggers: 'OFF' };
  const sqlLayer = { ...native, innodb_native_foreign_keys: 'OFF' };
  const triggers = { ...sqlLayer, enable_cascade_triggers: 'ON' };
  for (const [source, target, names] of [
    [sqlLayer, {}, ['innodb_native_foreign_keys']],
    [native, { config: {} }, ['innodb_native_foreign_keys']],
    [triggers, { config: {} }, ['enable_cascade_triggers']],
    [triggers, {}, Object.keys(native)],
  ]) {
    const found = compare(source, target);
    assert.deepEqual(reasons(found), ['warning ForeignKeyModeDiffers']);
    assert.deepEqual([found[0].objects, found[0].config], [names, undefined]);
  }
  assert.deepEqual(compare(native), []);
  assert.deepEqual(compare(native, { config: { loose_innodb_native_foreign_keys: 1 } }), []);
  assert.deepEqual(compare(triggers, { config: { enable_cascade_triggers: true } }), []);
});
