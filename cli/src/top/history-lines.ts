/** The report of a past period as lines of text. Pure. */
import { formatBytes } from '@radondb/api';
import {
  formatLoad,
  formatMs,
  formatQueries,
  type HistoryReport,
  type ReportTable,
  reportTables,
  type Step,
  shortTime,
  summaryOf,
  WAIT_KINDS,
  WAIT_NAMES,
} from '@radondb/api/history';
import { renderTable } from '../output/table.ts';
import type { Terminal } from '../terminal.ts';
import { oneLine } from './render.ts';

const BAR_WIDTH = 12;
const STATEMENT_WIDTH = 60;

export function historyLines(
  title: string,
  report: HistoryReport,
  { paint }: Pick<Terminal, 'paint'>,
): readonly string[] {
  // A gap gets one row.
  const steps = report.steps.filter(
    (it, index, all) => it.recordedSeconds > 0 || all[index - 1]?.recordedSeconds !== 0,
  );
  const timeline: ReportTable = [
    'Load over time',
    ['TIME', 'LOAD', '', ...'MOSTLY QUERIES/s CONNS LOGINS MEMORY LAG'.split(' '), 'TOP STATEMENT'],
    report.total.recordedSeconds === 0 ? [] : steps.map((it) => stepRow(it, report)),
  ];
  return [
    `${paint('bold', title)}  from ${report.since} until ${report.until}; all times are UTC`,
    ...summaryOf(report).map(oneLine),
    ...[timeline, ...reportTables(report)].flatMap(([name, header, rows]) => {
      if (rows.length === 0) return [];
      const cells = rows.map((row) => row.map(oneLine));
      const [head = '', ...body] = renderTable(header, cells);
      return ['', paint('bold', name), paint('dim', head), ...body];
    }),
  ];
}

function stepRow(step: Step, report: HistoryReport): readonly string[] {
  const time = shortTime(report, step.at);
  if (step.recordedSeconds === 0) return [time, '-', 'no data'];
  const highest = Math.max(1, ...report.steps.map(({ load }) => load));
  const mostly = WAIT_KINDS.reduce((a, b) => (step.waits[b] > step.waits[a] ? b : a));
  const statement = step.topStatement ?? '-';
  return [
    time,
    formatLoad(step.load),
    '█'.repeat(Math.round((BAR_WIDTH * step.load) / highest)),
    step.load === 0 ? '-' : WAIT_NAMES[mostly],
    formatQueries(step),
    String(step.maxConnections),
    String(step.logins),
    formatBytes(step.memoryBytes),
    step.lagMs === null ? '-' : formatMs(step.lagMs),
    statement.length > STATEMENT_WIDTH ? `${statement.slice(0, STATEMENT_WIDTH)}…` : statement,
  ];
}
