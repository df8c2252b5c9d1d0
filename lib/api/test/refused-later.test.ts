import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutRefusedLater } from '../src/my-cnf/refused-later.ts';

test('a setting that only an earlier version admitted is dropped, and all others are kept', () => {
  const config = {
    'log-error-services': 'log_sink_json',
    transaction_read_only: true,
    innodb_log_checksums: false,
    max_connections: 77,
    // This one was never admitted, so it must not be dropped silently.
    sync_binlog: 0,
  };
  assert.deepEqual(withoutRefusedLater(config, '9.7'), { max_connections: 77, sync_binlog: 0 });
  assert.deepEqual(withoutRefusedLater({ innodb_log_checksums: true }, '9.7'), {
    innodb_log_checksums: true,
  });
});
