/** Serves the chart library, the data of the load chart, and the tables of a period. */
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import type { MysqlCluster } from '@radondb/api';
import {
  HISTORY_KEPT_MS,
  type HistoryReport,
  reportTables,
  summaryOf,
  WAIT_NAMES,
  wholeMinutes,
} from '@radondb/api/history';
import { messageOf } from '@radondb/runtime';
import { type Request, Router } from 'express';
import { type Html, html } from './html.ts';
import { isOwnUser } from './own-user.ts';
import type { PageSource, ReadViews } from './source.ts';

const MAX_STEPS = 360;
const ROWS = 10;
const LIBRARY = { '/uplot.js': 'uPlot.iife.min.js', '/uplot.css': 'uPlot.min.css' };
const SPANS = { '15 min': 0.25, '1 h': 1, '6 h': 6, '24 h': 24, '7 days': 168 };

export function historyRoutes(views: ReadViews, source: PageSource): Router {
  const router = Router();
  for (const [path, name] of Object.entries(LIBRARY))
    router.get(path, async (_request, response) => {
      const file = createRequire(import.meta.url).resolve(`uplot/dist/${name}`);
      response.type(name).send(await readFile(file));
    });
  router.get('/history', async (request, response) => {
    response.setHeader('cache-control', 'no-store');
    const refuse = (status: number, problem: string): void =>
      void response.status(status).json({ problem });
    if (!(await isOwnUser(request.socket)))
      return refuse(403, 'Only the user who started this page can read the history.');
    const options = optionsOf(request.query, Date.now());
    if (options === null) return refuse(400, 'Select a period within the last seven days.');
    try {
      const cluster = (await views()).find(
        (it) => keyOf(it.cluster) === request.query['cluster'],
      )?.cluster;
      if (cluster === undefined) return refuse(404, 'There is no such cluster.');
      const report = await source.history(cluster, options);
      response.json({ ...report, waitNames: WAIT_NAMES, html: renderReport(report).html });
    } catch (error) {
      refuse(502, messageOf(error));
    }
  });
  return router;
}

function keyOf({ metadata }: MysqlCluster): string {
  return `${metadata.namespace ?? 'default'}/${metadata.name}`;
}

function optionsOf(
  query: Request['query'],
  nowMs: number,
): Parameters<PageSource['history']>[1] | null {
  const sinceMs = Math.max(Number(query['since']), nowMs - HISTORY_KEPT_MS);
  const range = wholeMinutes({ sinceMs, untilMs: Number(query['until']) }, nowMs);
  if (!(range.sinceMs < range.untilMs)) return null;
  const of = query['of'] === 'replicas' ? 'replicas' : 'primary';
  return { ...range, of, limit: ROWS, maxSteps: MAX_STEPS };
}

/** The frame that the page's script fills. Updates of the page leave it in place. */
export function renderHistoryFrame(cluster: MysqlCluster): Html {
  const spans = Object.entries(SPANS).map(
    ([name, hours]) => html`<button type="button" data-hours="${hours}">${name}</button>`,
  );
  return html`<div class="history" data-cluster="${keyOf(cluster)}">
    <div class="controls"><h4>Active sessions</h4>
      <select aria-label="Members"><option value="primary">Primary</option><option value="replicas">Replicas</option></select>
      <span>${spans}</span></div>
    <div class="plot"></div><div class="legend"></div>
    <form class="controls"><label>From <input type="datetime-local" name="since" required></label>
      <label>Until <input type="datetime-local" name="until" required></label><button>Show period</button>
      <small>Times are UTC. You can also drag across the chart, and click to clear the selection.</small></form>
    <div class="report"></div></div>`;
}

function renderReport(report: HistoryReport): Html {
  const tables = reportTables(report)
    .filter(([, , rows]) => rows.length > 0)
    .map(
      ([name, header, rows]) =>
        html`<table><caption>${name}</caption><tr>${header.map((it) => html`<th>${it}</th>`)}</tr>
        ${rows.map((row) => html`<tr>${row.map((it) => html`<td>${it}</td>`)}</tr>`)}</table>`,
    );
  const time = (at: string): string => at.slice(0, 16).replace('T', ' ');
  return html`<p><b>${time(report.since)} to ${time(report.until)} UTC</b></p>
    ${report.warnings.map((it) => html`<p class="problems">${it}</p>`)}
    ${summaryOf(report).map((it) => html`<p>${it}</p>`)}${tables}`;
}
