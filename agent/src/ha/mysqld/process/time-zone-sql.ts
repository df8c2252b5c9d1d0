/**
 * The SQL that fills MySQL's time zone tables. The IANA data is part of the agent's bundle, so all
 * members have the same rules, whatever their image or host provides.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { OWN_DEFAULTS, quote } from '@radondb/mysql/client';
import timeZonePackage from 'moment-timezone/package.json' with { type: 'json' };

/** Changes whenever the statements would. Known without reading the data. */
export const TIME_ZONE_DATA_VERSION: string = timeZonePackage.version;

/** The range that `mysql_tzinfo_to_sql` gives to TIMESTAMP values, in Unix milliseconds. */
const FIRST_MS = 0;
const LAST_MS = Date.UTC(2038, 0, 19);
/** mysqld limits the length of a line in an init file. */
const ROWS_PER_STATEMENT = 400;
const TABLES = ['time_zone', 'time_zone_name', 'time_zone_transition_type', 'time_zone_transition'];

/** Period `i` lasts until `untils[i]` (Unix ms) and is `offsets[i]` minutes west of UTC. */
interface Zone {
  readonly abbrs: readonly string[];
  readonly offsets: readonly number[];
  readonly untils: readonly number[];
}

/** One statement per line, in one transaction that is not written to the binary log. */
export async function timeZoneSql(): Promise<string> {
  const { default: moment } = await import('moment-timezone');
  const { default: data } = await import('moment-timezone/data/packed/latest.json', {
    with: { type: 'json' },
  });
  const ids = new Map<string, number>();
  const types: string[] = [];
  const transitions: string[] = [];
  for (const [index, packed] of data.zones.entries()) {
    const zone = moment.tz.unpack(packed);
    const rows = zoneRows(index + 1, zone);
    ids.set(zone.name, index + 1);
    types.push(...rows.types);
    transitions.push(...rows.transitions);
    await nextTurn();
  }
  const zones = [...ids.values()].map((id) => `${id},'N'`);
  for (const link of data.links) {
    const [target = '', alias = ''] = link.split('|');
    const id = ids.get(target);
    if (id !== undefined) ids.set(alias, id);
  }
  const names = [...ids].map(([name, id]) => `${quote(name)},${id}`);
  const statements = [
    `${OWN_DEFAULTS.replaceAll(/\s+/gu, ' ')}, sql_log_bin=0`,
    'START TRANSACTION',
    ...TABLES.map((table) => `DELETE FROM mysql.${table}`),
    ...inserts('time_zone', zones),
    ...inserts('time_zone_name', names),
    ...inserts('time_zone_transition_type', types),
    ...inserts('time_zone_transition', transitions),
    'COMMIT',
  ];
  return `${statements.join(';\n')};\n`;
}

/** MySQL uses type 0 before the first transition, provided that Is_DST is 0. */
function zoneRows(id: number, zone: Zone): { types: string[]; transitions: string[] } {
  const types: string[] = [];
  const transitions: string[] = [];
  for (const [period, untilMs] of zone.untils.entries()) {
    const fromMs = zone.untils[period - 1] ?? Number.NEGATIVE_INFINITY;
    if (untilMs <= FIRST_MS || fromMs > LAST_MS) continue;
    const seconds = Math.round((zone.offsets[period] ?? 0) * -60);
    const type = `${seconds},0,${quote(zone.abbrs[period] ?? '')}`;
    if (!types.includes(type)) types.push(type);
    if (fromMs > FIRST_MS) transitions.push(`${id},${fromMs / 1000},${types.indexOf(type)}`);
  }
  return { types: types.map((type, index) => `${id},${index},${type}`), transitions };
}

function inserts(table: string, rows: readonly string[]): readonly string[] {
  return Array.from({ length: Math.ceil(rows.length / ROWS_PER_STATEMENT) }, (_, index) => {
    const part = rows.slice(index * ROWS_PER_STATEMENT, (index + 1) * ROWS_PER_STATEMENT);
    return `INSERT INTO mysql.${table} VALUES (${part.join('),(')})`;
  });
}
