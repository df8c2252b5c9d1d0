import assert from 'node:assert/strict';
import { it } from 'node:test';
import { replayArgs } from '@radondb/backup/restore';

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
