import assert from 'node:assert/strict';
import { it } from 'node:test';
import { memberMyCnf, replayMyCnf } from '../../src/restore/replay-settings.ts';
import { replayArgs } from '../../src/restore/restore-data.ts';

it('replays with the full-text and strict mode settings of the cluster', () => {
  const settings = {
    innodb_ft_min_token_size: '1',
    innodb_ft_max_token_size: '40',
    innodb_ft_enable_stopword: '0',
    ngram_token_size: '3',
    innodb_strict_mode: '0',
  };
  const args = replayArgs({ mysql: { settings: { ...settings, init_file: '/tmp/x' } } }, {});
  for (const [name, value] of Object.entries(settings))
    assert.ok(args.includes(`--${name}=${value}`), name);
  assert.ok(!args.some((arg) => arg.includes('init_file')));
});

it('takes the other settings from what a member runs with', () => {
  const config = {
    'default-storage-engine': 'InnoDB',
    innodb_file_per_table: 'OFF',
    thread_stack: '2M',
    innodb_buffer_pool_size: '64G',
    password_history: 5,
    slow_query_log: 'ON',
  };
  const lines = replayMyCnf(memberMyCnf({ mysql: { config } })).split('\n');
  assert.deepEqual(lines, [
    '[mysqld]',
    'loose_disabled_storage_engines = MyISAM,MRG_MYISAM,ARCHIVE,CSV,MEMORY',
    'loose_local_infile = OFF',
    'loose_default_storage_engine = InnoDB',
    'loose_innodb_file_per_table = OFF',
    'loose_thread_stack = 2M',
    '',
  ]);
});
