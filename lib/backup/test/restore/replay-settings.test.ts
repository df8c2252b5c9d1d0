import assert from 'node:assert/strict';
import { it } from 'node:test';
import {
  differingSettings,
  guessSettings,
  memberMyCnf,
  replayMyCnf,
  settingArgs,
} from '../../src/restore/replay-settings.ts';
import { MIN_REPLAY_BYTES, sizeReplay } from '../../src/restore/replay-size.ts';

it('assumes the settings of the backup, and those of the spec that it lacks', () => {
  const settings = {
    innodb_ft_min_token_size: '1',
    innodb_ft_max_token_size: '40',
    innodb_ft_enable_stopword: '0',
    ngram_token_size: '3',
  };
  const config = { ngram_token_size: 1, thread_stack: '2M', password_history: 5 };
  const { first } = guessSettings(
    { ...settings, init_file: '/tmp/x' },
    memberMyCnf({ mysql: { config } }),
  );
  const expected = {
    ...config,
    ...settings,
    disabled_storage_engines: 'MyISAM,MRG_MYISAM,ARCHIVE,CSV,MEMORY',
  };
  assert.deepEqual(
    settingArgs(first).toSorted(),
    Object.entries(expected)
      .map(([name, value]) => `--loose-${name}=${value}`)
      .toSorted(),
  );
});

it('compares settings by their effect', () => {
  const written = {
    thread_stack: '1M',
    old_alter_table: 'OFF',
    innodb_default_row_format: 'DYNAMIC',
  };
  assert.deepEqual(differingSettings(written, {}), []);
  assert.deepEqual(differingSettings({ old_alter_table: 'ON' }, { TZ: 'Asia/Tokyo' }), [
    'old_alter_table',
    'TZ',
  ]);
});

it('takes the other settings from what a member runs with', () => {
  const config = {
    'default-storage-engine': 'InnoDB',
    replica_type_conversions: 'ALL_NON_LOSSY',
    innodb_buffer_pool_size: '64G',
    password_history: 5,
    slow_query_log: 'ON',
  };
  const lines = replayMyCnf(memberMyCnf({ mysql: { config } })).split('\n');
  assert.deepEqual(lines, [
    '[mysqld]',
    'loose_local_infile = OFF',
    'loose_default_storage_engine = InnoDB',
    'loose_replica_type_conversions = ALL_NON_LOSSY',
    '',
  ]);
});

it('sizes the server for its memory, its disk and the work', () => {
  const [MIB, GIB] = [2 ** 20, 2 ** 30];
  const large = {
    spareDiskBytes: 500 * GIB,
    processors: 8,
    archiveBytes: 9 * GIB,
    dataBytes: 900 * GIB,
  };
  const sizeOf = (more) => Object.values(sizeReplay({ ...large, ...more }));
  assert.deepEqual(sizeOf({ memoryBytes: 16 * GIB }), [14_336, 8, 4_096, 32, 128]);
  assert.deepEqual(sizeOf({ memoryBytes: 16 * GIB, spareDiskBytes: 2 * GIB })[2], 256);
  assert.deepEqual(sizeOf({ memoryBytes: 16 * GIB, archiveBytes: 0 }).slice(0, 3), [128, 1, 100]);
  assert.equal(sizeOf({ memoryBytes: undefined })[0], 128);
  for (let bytes = MIN_REPLAY_BYTES; bytes < 9 * GIB; bytes += 37 * MIB) {
    const [poolMib, , , workers, queueMib] = sizeOf({ memoryBytes: bytes });
    assert.ok((149 + poolMib * 1.08 + workers * 10 + 2 * queueMib) * MIB <= bytes, String(bytes));
  }
});
