import assert from 'node:assert/strict';
import { test } from 'node:test';
import { binlogRetentionOf } from '../src/binlog-retention.ts';
import { validateMysqlCluster } from '../src/index.ts';

const [HOUR, GIB] = [3_600_000, 1024 ** 3];
const retention = (version, config = {}, binlog?) =>
  binlogRetentionOf({ binlog, mysql: { config }, storage: { size: '8Gi' } }, version);

test("a new cluster keeps a week and a quarter of its volume, an older one MySQL's 30 days", () => {
  assert.deepEqual(retention(2), { maxAgeMs: 168 * HOUR, maxBytes: 2 * GIB });
  assert.deepEqual(retention(1), { maxAgeMs: 720 * HOUR });
  assert.deepEqual(retention(1, {}, { maxAge: '1h', maxVolumePercent: 50 }), {
    maxAgeMs: HOUR,
    maxBytes: 4 * GIB,
  });
});

test("MySQL's expiry settings keep their meaning in any spelling, unless spec.binlog decides", () => {
  assert.deepEqual(retention(1, { 'loose-binlog-expire-logs-seconds': '7200' }), {
    maxAgeMs: 2 * HOUR,
  });
  for (const config of [
    { binlog_expire_logs_seconds: 0 },
    { binlog_expire_logs_seconds: 60, binlog_expire_logs_auto_purge: false },
    { skip_binlog_expire_logs_auto_purge: 'ON' },
  ]) {
    assert.equal(retention(2, config), null);
    assert.deepEqual(retention(2, config, { maxVolumePercent: 50 }), { maxBytes: 4 * GIB });
    assert.deepEqual(retention(1, config, { maxAge: '1h' }), { maxAgeMs: HOUR });
  }
});

test('too short an age is refused, and an expiry setting without effect gets a warning', () => {
  const { problems, warnings } = validateMysqlCluster({
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
    spec: { binlog: { maxAge: '30s' }, mysql: { config: { binlog_expire_logs_seconds: 60 } } },
  });
  assert.deepEqual(
    problems.map(({ field }) => field),
    ['spec.binlog.maxAge'],
  );
  assert.match(warnings[0]!.message, /spec.binlog.maxAge takes precedence/);
});
