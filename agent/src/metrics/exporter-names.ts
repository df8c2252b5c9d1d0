/** Maps MySQL's status and system variables to the metric names of Prometheus' mysqld_exporter. */
import type { Sample } from './exposition.ts';

/** The result of SHOW GLOBAL STATUS or SHOW GLOBAL VARIABLES. */
export type Variables = ReadonlyMap<string, string>;

const STATUS = 'mysql_global_status';

/** Status variables with one of these prefixes form one counter, and the rest is its label. */
const COUNTERS = [
  { prefix: 'com_', name: 'commands_total', label: 'command' },
  { prefix: 'handler_', name: 'handlers_total', label: 'handler' },
  { prefix: 'connection_errors_', name: 'connection_errors_total', label: 'error' },
  {
    prefix: 'innodb_buffer_pool_pages_',
    name: 'buffer_pool_page_changes_total',
    label: 'operation',
  },
  { prefix: 'innodb_rows_', name: 'innodb_row_ops_total', label: 'operation' },
  {
    prefix: 'performance_schema_',
    name: 'performance_schema_lost_total',
    label: 'instrumentation',
  },
] as const;
const PAGES = /^innodb_buffer_pool_pages_(data|free|misc|old|dirty|total)$/u;

export function statusSamples(status: Variables): readonly Sample[] {
  return numeric(status).flatMap(([variable, value]): readonly Sample[] => {
    const state = PAGES.exec(variable)?.[1];
    if (state === 'total') return [];
    if (state === 'dirty')
      return [{ name: `${STATUS}_buffer_pool_dirty_pages`, type: 'gauge', value }];
    if (state !== undefined)
      return [{ name: `${STATUS}_buffer_pool_pages`, type: 'gauge', labels: { state }, value }];
    const counter = COUNTERS.find(({ prefix }) => variable.startsWith(prefix));
    if (counter === undefined) return [{ name: `${STATUS}_${variable}`, value }];
    const labels = { [counter.label]: variable.slice(counter.prefix.length) };
    return [{ name: `${STATUS}_${counter.name}`, type: 'counter', labels, value }];
  });
}

export function variableSamples(variables: Variables): readonly Sample[] {
  const text = (name: string): string => variables.get(name) ?? '';
  const info = (name: string, labels: Record<string, string>): Sample => ({
    name,
    type: 'gauge',
    labels,
    value: 1,
  });
  return [
    ...numeric(variables).map(([name, value]) => ({
      name: `mysql_global_variables_${name}`,
      value,
    })),
    info('mysql_version_info', {
      innodb_version: text('innodb_version'),
      version: text('version'),
      version_comment: text('version_comment'),
    }),
    info('mysql_transaction_isolation', { level: text('transaction_isolation') }),
  ];
}

function numeric(variables: Variables): readonly (readonly [name: string, value: number])[] {
  return [...variables].flatMap(([name, text]) => {
    const value = numberOf(text);
    return Number.isFinite(value) ? [[name.toLowerCase().replaceAll(/\W/gu, '_'), value]] : [];
  });
}

/** NaN for a text that is not a number, a switch or a time. */
function numberOf(text: string): number {
  if (/^-?\d+(\.\d+)?$/u.test(text)) return Number(text);
  if (/^(on|yes)$/iu.test(text)) return 1;
  if (/^(off|no|disabled)$/iu.test(text)) return 0;
  // The validity of a certificate, such as "Dec  5 23:33:11 2027 GMT".
  if (/^\w{3} [ \d]\d \d\d:\d\d:\d\d \d{4} GMT$/u.test(text)) return Date.parse(text) / 1_000;
  if (/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d$/u.test(text)) return Date.parse(`${text}Z`) / 1_000;
  return Number.NaN;
}
