import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { validateMysqlCluster } from '../src/validate/mysql-cluster.ts';
import { BAD } from './bad-clusters.ts';
import { aCluster } from './builders.ts';
import { config, onNodes, spec } from './cluster-with.ts';
import { cpuSeconds } from './cpu-time.ts';

describe('an invalid MysqlCluster is rejected with exactly the invalid fields', () => {
  for (const [name, value, fields] of BAD) {
    it(name, () => {
      const { cluster, problems } = validateMysqlCluster(value);
      assert.deepEqual(problems.map(({ field }) => field).sort(), [...fields].sort());
      assert.equal(cluster, null);
      for (const { message } of problems) assert.match(message, /\S/);
    });
  }

  it('there are at least 40 cases', () => assert.ok(BAD.length >= 40));
});

describe('the messages', () => {
  const only = (value: unknown): { reason: string; message: string } => {
    const [problem, ...others] = validateMysqlCluster(value).problems;
    assert.ok(problem !== undefined && others.length === 0);
    return { reason: problem.reason, message: problem.message };
  };

  it('suggest a correction', () => {
    assert.deepEqual(only(spec({ replcias: 3 })), {
      reason: 'FieldValueForbidden',
      message: 'there is no field "replcias" here: did you mean "replicas"?',
    });
    assert.deepEqual(only(config({ max_conections: 5 })), {
      reason: 'FieldValueNotSupported',
      message: "is not a setting of MySQL 9.7's configuration file: did you mean max_connections?",
    });
    assert.match(only(config({ time_zone: 'UTC' })).message, /did you mean default_time_zone\?/);
    assert.match(only(config({ mysql_native_password: 'ON' })).message, /MySQL 9\.7.*: remove it/);
    assert.deepEqual(only(spec({ ha: { durability: 'strickt' } })), {
      reason: 'FieldValueNotSupported',
      message: 'must be one of "standard", "strict", not "strickt"; did you mean "strict"?',
    });
  });

  it('say why a setting is not allowed', () => {
    assert.deepEqual(only(config({ 'sync-binlog': 0 })), {
      reason: 'FieldValueForbidden',
      message:
        'is set by the operator, because an acknowledged write could be lost: remove it, or write sync_binlog: "1"',
    });
  });

  it('are cheap to compute for any input', () => {
    const settings = Object.fromEntries(
      Array.from({ length: 300 }, (_, i) => [`innodb_bufer_pool_sise_of_nothing_${i}`, 'x']),
    );
    const started = cpuSeconds();
    validateMysqlCluster(config(settings));
    validateMysqlCluster(config({ ['x'.repeat(100_000)]: 'y'.repeat(100_000) }));
    assert.ok(cpuSeconds() - started < 5);
  });
});

describe('a valid MysqlCluster', () => {
  it('needs only a name', () => {
    const cluster = aCluster();
    assert.deepEqual(validateMysqlCluster(cluster), { cluster, problems: [], warnings: [] });
  });

  it('may carry what the API server adds', () => {
    const cluster = {
      ...aCluster({ replicas: 5, ha: { failover: { delay: '1m30s' }, durability: 'strict' } }),
      metadata: { name: 'd', namespace: 'n', uid: 'u', labels: { a: 'b' }, managedFields: [] },
    };
    assert.deepEqual(validateMysqlCluster(cluster).problems, []);
  });

  it('may set what is safe, in any spelling and type', () => {
    const settings = {
      max_connections: 500,
      'max-allowed-packet': '64M',
      loose_innodb_adaptive_hash_index: true,
      SLOW_QUERY_LOG: 'on',
      long_query_time: 0.5,
      sql_mode: '',
      binlog_format: 'row',
      innodb_doublewrite: 'ON',
      transaction_isolation: 'read-committed',
      init_connect: 'SET NAMES utf8mb4',
      clone_max_concurrency: 8,
      binlog_expire_logs_seconds: 86400,
      innodb_log_checksums: 'ON',
      protocol_compression_algorithms: 'zstd,uncompressed',
      tls_version: 'TLSv1.3',
    };
    assert.deepEqual(validateMysqlCluster(config(settings)).problems, []);
  });

  it('may select nodes as a pod does', () => {
    const term = {
      matchExpressions: [
        { key: 'disk', operator: 'In', values: ['ssd', 'nvme'] },
        { key: 'disk', operator: 'Exists' },
        { key: 'cores', operator: 'Gt', values: ['4'] },
      ],
      matchFields: [{ key: 'metadata.name', operator: 'NotIn', values: ['node-1.example.com'] }],
    };
    assert.deepEqual(validateMysqlCluster(onNodes(term)).problems, []);
  });

  it('may have requests that equal its limits, in any notation', () => {
    const asked = (cpu: string, most: string): number =>
      validateMysqlCluster(
        aCluster({ mysql: { resources: { requests: { cpu }, limits: { cpu: most } } } }),
      ).problems.length;
    for (const [cpu, most] of [
      ['700m', '0.7'],
      ['0.7', '700m'],
      ['1100.1m', '1.1001'],
    ] as const) {
      assert.equal(asked(cpu, most), 0, `${cpu} ${most}`);
    }
    assert.equal(asked('700.000001m', '0.7'), 1);
  });

  it('is warned of a buffer pool that takes all of the memory', () => {
    const warningsFor = (size: string | number): readonly string[] =>
      validateMysqlCluster(
        aCluster({
          mysql: {
            config: { 'innodb-buffer-pool-size': size },
            resources: { limits: { memory: '4Gi' } },
          },
          readers: { resources: { limits: { memory: '2Gi' } } },
        }),
      ).warnings.map(({ field, message }) => `${field}: ${message}`);
    assert.deepEqual(warningsFor('1G'), []);
    assert.match(
      warningsFor('3G').join(),
      /^spec\.mysql\.config\.innodb-buffer-pool-size: .*readers\.resources\.limits\.memory \(2Gi\)/,
    );
    assert.equal(warningsFor(2 ** 32).length, 2);
    assert.deepEqual(warningsFor('much'), []);
  });

  it('gets a warning for an even number of voters', () => {
    const warningsFor = (replicas: number): readonly string[] =>
      validateMysqlCluster(aCluster({ replicas })).warnings.map(({ message }) => message);
    for (const replicas of [1, 3, 5, 7]) assert.deepEqual(warningsFor(replicas), []);
    assert.match(warningsFor(2).join(), /no automatic failover/);
    assert.match(warningsFor(4).join(), /survive the loss of 1, no more than 3 do/);
    assert.match(warningsFor(6).join(), /survive the loss of 2, no more than 5 do/);
  });

  it('is warned that degrade can lose writes', () => {
    const spec = { ha: { quorumLossPolicy: 'degrade' } };
    const { warnings } = validateMysqlCluster({ ...aCluster(), spec });
    assert.match(warnings[0]?.message ?? '', /acknowledged writes can be lost: 10m after/);
  });

  it('gets warnings for disabled failover and for immutable settings', () => {
    const { warnings } = validateMysqlCluster({
      ...aCluster(),
      spec: {
        ha: { failover: { enabled: false } },
        mysql: { config: { 'lower-case-table-names': 1 } },
      },
    });
    assert.deepEqual(
      warnings.map(({ field }) => field),
      ['spec.ha.failover.enabled', 'spec.mysql.config.lower-case-table-names'],
    );
  });
});
