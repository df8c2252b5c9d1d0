/** The lists of online settings, and the agent's SET GLOBAL statements, against each MySQL series. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import { checkConfig } from '@radondb/api';
import {
  type Config,
  checkWorkable,
  configText,
  DYNAMIC_VARIABLES,
  KNOWN_VARIABLES,
  RESTART_VARIABLES,
  readVariableName,
  whyForbidden,
} from '@radondb/api/my-cnf';
import { settingChanges } from '../../../agent/src/ha/settings/setting-changes.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import {
  eventually,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

const WAIT_MS = 120_000;
const EXCEPTIONS = new Set(RESTART_VARIABLES.flatMap(({ names }) => names));

/** These have their own lower limits in `checkWorkable`, so they are not tried with odd values. */
const LIMITED = `
  binlog_cache_size binlog_expire_logs_seconds bulk_insert_buffer_size connect_timeout
  cte_max_recursion_depth eq_range_index_dive_limit general_log group_concat_max_len
  innodb_io_capacity innodb_lock_wait_timeout innodb_lru_scan_depth innodb_max_dirty_pages_pct
  innodb_old_blocks_time innodb_online_alter_log_max_size innodb_print_all_deadlocks
  innodb_stats_persistent_sample_pages innodb_thread_concurrency interactive_timeout
  join_buffer_size lock_wait_timeout log_queries_not_using_indexes log_slow_admin_statements
  log_slow_extra log_slow_replica_statements log_throttle_queries_not_using_indexes long_query_time
  max_allowed_packet max_connect_errors max_connections max_execution_time max_heap_table_size
  max_join_size max_prepared_stmt_count max_sort_length max_user_connections min_examined_row_limit
  net_read_timeout net_retry_count net_write_timeout optimizer_prune_level read_buffer_size
  read_rnd_buffer_size slow_launch_time slow_query_log sort_buffer_size sql_mode tmp_table_size
  transaction_isolation transaction_prealloc_size wait_timeout`.split(/\s+/);

/** Values that cannot be derived from a variable's type and range. */
const SAMPLES: Config = {
  binlog_row_metadata: 'full',
  completion_type: 'CHAIN',
  concurrent_insert: 2,
  connection_memory_limit: '64m',
  delay_key_write: false,
  explain_format: 'json',
  ft_boolean_syntax: '+ -><()~*:""&!',
  global_connection_memory_limit: '1G',
  // Otherwise InnoDB keeps changing innodb_thread_sleep_delay.
  innodb_adaptive_max_sleep_delay: 0,
  innodb_change_buffering: 1,
  innodb_default_row_format: 'COMPACT',
  innodb_fsync_threshold: '1M',
  innodb_io_capacity: '30k',
  innodb_max_dirty_pages_pct: 7.5,
  innodb_segment_reserve_factor: '20.25',
  innodb_stats_method: 'nulls_ignored',
  internal_tmp_mem_storage_engine: 'MEMORY',
  long_query_time: 0.5,
  max_allowed_packet: '32M',
  max_user_connections: 50,
  myisam_stats_method: 'nulls_equal',
  optimizer_switch: 'mrr=off,skip_scan=off',
  optimizer_trace: 'one_line=on',
  optimizer_trace_features: 'greedy_search=off',
  optimizer_trace_offset: -5,
  secondary_engine_cost_threshold: 5,
  sql_mode: '',
  transaction_isolation: 'read-committed',
  updatable_views_with_limit: 'NO',
};
const SPELLINGS = { ON: [true, 'on', 'TRUE', 1, '1'], OFF: [false, 'off', 'false', 0, '0'] };

interface Variable {
  readonly value: string;
  readonly least: bigint;
  readonly most: bigint;
}

function opposite({ value }: Variable, index = 0) {
  const spellings = SPELLINGS[value === 'ON' ? 'OFF' : 'ON'];
  return spellings[index % spellings.length];
}

/** A value other than the default. */
function sampleOf(name: string, variable: Variable, index: number) {
  if (name in SAMPLES) return SAMPLES[name];
  if (KNOWN_VARIABLES.get(name) === 'boolean') return opposite(variable, index);
  const value = BigInt(variable.value);
  const other = value > 2n ** 31n ? 2n ** 30n : value * 2n + 1n;
  if (other > variable.most) return Number(value > variable.least ? value - 1n : value + 1n);
  return other > 4_096n ? `${other / 1_024n}K` : Number(other);
}

async function variablesOf({ server }: SandboxMember): Promise<Map<string, Variable>> {
  const rows = await server.sql.rows(
    'test',
    `SELECT VARIABLE_NAME AS name, VARIABLE_VALUE AS value, MIN_VALUE AS least, MAX_VALUE AS most
     FROM performance_schema.global_variables JOIN performance_schema.variables_info USING (VARIABLE_NAME)`,
  );
  return new Map(
    rows.map(({ name, value, least, most }) => [
      name,
      { value, least: BigInt(least), most: BigInt(most) },
    ]),
  );
}

/** The values of all variables that a running server can change. */
async function valuesOf(member: SandboxMember): Promise<Record<string, string>> {
  const changeable = [...(await variablesOf(member))].filter(
    ([name]) => DYNAMIC_VARIABLES.has(name) || EXCEPTIONS.has(name),
  );
  // It is sized from max_connections at the start, and skip_name_resolve leaves it unused.
  const compared = changeable.filter(([name]) => name !== 'host_cache_size');
  return Object.fromEntries(compared.map(([name, { value }]) => [name, value]));
}

for (const series of ['9.7', '8.4'] as const) {
  const { installation, skip } = await serverOfSeries(series);

  describe(`online settings of MySQL ${series}`, { skip }, () => {
    let sandbox: MysqldSandbox;
    let member: SandboxMember;
    let myCnf = '';
    let variables: Map<string, Variable>;
    let online: string[];

    const set = (from: Config, to: Config, { server } = member) =>
      server.sql.setGlobals(settingChanges(from, to));
    async function restartWith(config: Config): Promise<void> {
      const lines = Object.entries(config).map(([name, it]) => `${name} = ${configText(it)}\n`);
      await member.server.stop(WAIT_MS);
      await writeFile(member.config.mysqld.configFile, myCnf + lines.join(''));
      await member.server.start(NEVER);
    }

    before(async () => {
      // The sandbox's own value would differ from what a removal restores.
      sandbox = await openMysqldSandbox(installation, { myCnf: ['max_connections=151'] });
      member = await sandbox.running('single');
      myCnf = await readFile(member.config.mysqld.configFile, 'utf8');
      variables = await variablesOf(member);
      online = [...DYNAMIC_VARIABLES].filter((name) => variables.has(name));
    });
    after(async () => await sandbox?.close());

    it('every variable that the server can change is online, forbidden, or has a reason', async () => {
      const unlisted = [...KNOWN_VARIABLES.keys()]
        .filter((name) => variables.has(name) && readVariableName(name).modern === name)
        .filter((name) => !(DYNAMIC_VARIABLES.has(name) || EXCEPTIONS.has(name)))
        .filter((name) => whyForbidden(name) === undefined);
      assert.ok(unlisted.includes('back_log'));
      for (const name of unlisted)
        await assert.rejects(set({ [name]: 1 }, {}), /is a read only variable/, name);
      const unknown = [...DYNAMIC_VARIABLES, ...EXCEPTIONS].filter((name) => !variables.has(name));
      if (series === '9.7') assert.deepEqual(unknown, ['default_time_zone']);
    });

    it('setting and removing each of them gives what a restart gives', async () => {
      const defaults = await valuesOf(member);
      const config = Object.fromEntries(
        online.map((name, index) => [name, sampleOf(name, variables.get(name), index)]),
      );
      assert.deepEqual([...checkConfig(config, series), ...checkWorkable(config)], []);
      const flags = { optimizer_switch: 'index_merge=off', optimizer_trace: 'enabled=on' };
      await set({}, flags);
      await set(flags, config);
      const applied = await valuesOf(member);
      assert.deepEqual(
        online.filter((name) => applied[name] === defaults[name]),
        [],
      );
      await restartWith(config);
      assert.deepEqual(applied, await valuesOf(member));
      await set(config, {});
      assert.deepEqual(await valuesOf(member), defaults);
    });

    it('a limit that follows innodb_io_capacity does so online too', async () => {
      const capacities = async () => {
        const { innodb_io_capacity: usual, innodb_io_capacity_max: most } = await valuesOf(member);
        return [usual, most];
      };
      let before: Config = {};
      for (const config of [
        { innodb_io_capacity: 30_000 },
        { innodb_io_capacity_max: 500 },
        { innodb_io_capacity: 200 },
      ]) {
        await set(before, config);
        const applied = await capacities();
        await restartWith(config);
        assert.deepEqual(applied, await capacities());
        before = config;
      }
      await restartWith({});
    });

    it('an odd value that is accepted online does not prevent the next start', async () => {
      const names = online.filter((it) => !LIMITED.includes(it));
      for (const value of ['1', '-1', '', '18446744073709551615']) {
        const accepted: Record<string, string> = {};
        for (const name of names) {
          if (checkConfig({ [name]: value }, series).length > 0) continue;
          await set({}, { [name]: value }).then(
            () => Object.assign(accepted, { [name]: value }),
            (error) => assert.equal(error.code, 'MYSQL_STATEMENT'),
          );
        }
        assert.notDeepEqual(accepted, {});
        await restartWith(accepted);
      }
      await restartWith({});
    });

    it('no extreme value stops the agent, an acknowledged commit, or the next start', async () => {
      const [primary, replica] = await sandbox.cluster(['primary', 'replica']);
      const { user, password } = sandbox.credentials.agent;
      const admin = await primary.client(user, password);
      await admin.query('CREATE TABLE shop.big (id INT PRIMARY KEY, body LONGBLOB)');
      for (const [id, end] of ['least', 'most'].entries()) {
        const extremes = online.flatMap((name) => {
          const [type, variable] = [KNOWN_VARIABLES.get(name), variables.get(name)];
          if (type === 'boolean') return [[name, opposite(variable)]];
          return [[name, type === 'integer' ? String(variable[end]) : SAMPLES[name]]];
        });
        const config = Object.fromEntries(extremes.filter(([name]) => !LIMITED.includes(name)));
        for (const it of [primary, replica]) await set({}, config, it);

        // Only new sessions get the new values: the agents', the applier and the dump thread.
        const [source, follower] = [primary.again().sql, replica.again().sql];
        await follower.execute('test', 'STOP REPLICA');
        await follower.follow(primary.source, { acknowledge: true });
        const writer = await primary.client(user, password);
        await writer.query(`INSERT INTO shop.big VALUES (${id}, REPEAT('x', 20000000))`);
        await writer.query('COMMIT AND NO CHAIN');
        await source.barrier(2 + id, WAIT_MS);
        const hasRow = async () =>
          (await follower.rows('test', `SELECT id FROM shop.big WHERE id = ${id}`)).length;
        await eventually('the replica has the row', hasRow, WAIT_MS);
        for (const sql of [source, follower]) await sql.observe();
        await source.shut(WAIT_MS);
        assert.ok(await source.denyWrites(WAIT_MS));
        await source.allowWrites();
        await source.open();
        for (const it of [primary, replica]) await set(config, {}, it);

        await restartWith(config);
        await member.server.sql.observe();
      }
    });
  });
}
