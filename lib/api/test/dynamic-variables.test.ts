import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { suite, test } from 'node:test';
import { DEFAULT_MYSQL_CLUSTER_SPEC } from '../src/defaults/mysql-cluster.ts';
import { DYNAMIC_VARIABLES, settingLiteral, splitConfig } from '../src/my-cnf/dynamic-variables.ts';
import { unsafeValue } from '../src/my-cnf/forbidden-values.ts';
import { whyForbidden } from '../src/my-cnf/forbidden-variables.ts';
import { KNOWN_VARIABLES } from '../src/my-cnf/known-variables.ts';
import { RESTART_VARIABLES } from '../src/my-cnf/restart-variables.ts';
import { renderMyCnf } from '../src/render-my-cnf.ts';

suite('settings that need no restart', () => {
  test('are known, allowed, and not rendered by the operator', () => {
    const rendered = renderMyCnf({
      spec: DEFAULT_MYSQL_CLUSTER_SPEC,
      serverId: 1,
      ports: { mysql: 1, admin: 2, mysqlHost: 'a', adminHost: 'b' },
      dataDir: '/d',
      tls: null,
      logFile: null,
      resources: { memoryBytes: 2 ** 30 },
      processors: 2,
    });
    // The operator's value of local_infile is MySQL's default.
    const ours = rendered
      .replace('local_infile = OFF', '')
      .split('\n')
      .map((line) => line.split(' = ')[0]);
    for (const name of DYNAMIC_VARIABLES) {
      assert.ok(KNOWN_VARIABLES.has(name), name);
      assert.equal(whyForbidden(name), undefined, name);
      assert.equal(unsafeValue(name, 'any'), undefined, name);
      assert.ok(!RESTART_VARIABLES.some(({ names }) => names.includes(name)), name);
      assert.ok(!ours.includes(name) && !ours.includes(`loose_${name}`), name);
    }
  });

  test('stay as they were released, because a change would restart running pods', () => {
    const all = Object.fromEntries([...KNOWN_VARIABLES.keys()].map((name) => [name, 1]));
    const names = Object.keys(splitConfig(all).dynamic).join();
    assert.equal(createHash('sha256').update(names).digest('hex').slice(0, 12), 'd6dfb5a398be');
  });

  test('include the memory limits of connections, and names with the prefix loose', () => {
    const config = { 'connection-memory-limit': '64M', loose_long_query_time: 1, back_log: 9 };
    assert.deepEqual(splitConfig(config), {
      dynamic: { connection_memory_limit: '64M', long_query_time: 1 },
      restart: { back_log: 9 },
    });
  });

  test('are recognized in any spelling and order', () => {
    const split = splitConfig({
      'wait-timeout': 30,
      Max_Connections: 5,
      table_open_cache: 9,
    });
    assert.deepEqual(split.dynamic, { max_connections: 5, wait_timeout: 30 });
    assert.deepEqual(Object.keys(split.dynamic), ['max_connections', 'wait_timeout']);
    assert.deepEqual(split.restart, { table_open_cache: 9 });
  });

  for (const [name, value, kind, text] of [
    ['max_connections', 300, 'number', '300'],
    ['max_allowed_packet', '64M', 'number', '67108864'],
    ['max_allowed_packet', '1g', 'number', '1073741824'],
    ['long_query_time', '0.5', 'number', '0.5'],
    ['slow_query_log', true, 'text', 'ON'],
    ['slow_query_log', 1, 'text', 'ON'],
    ['general_log', 'false', 'text', 'OFF'],
    ['innodb_change_buffering', 0, 'number', '0'],
    ['optimizer_switch', 1, 'text', 'default,1'],
    ['regexp_time_limit', '8E', 'text', '9223372036854775808'],
    ['optimizer_switch', 'mrr=off', 'text', 'default,mrr=off'],
    ['optimizer_switch', 'mrr=off,default', 'text', 'mrr=off,default'],
    ['transaction_isolation', 'READ-COMMITTED', 'text', 'READ-COMMITTED'],
    ['sql_mode', "x'; DROP", 'text', "x'; DROP"],
  ] as const)
    test(`${name} = ${value}`, () => assert.deepEqual(settingLiteral(name, value), { kind, text }));
});
