/** Line charts of load and lag, as inline SVG. */
import { type Html, html } from './html.ts';
import { HISTORY_MS, LONGEST_GAP_MS, type LoadPoint, type Loads } from './load-history.ts';
import { ms } from './timeline.ts';

const WIDTH = 300;
const HEIGHT = 100;
const COLOURS = 8;
const MINUTE_MS = 60_000;

interface Chart {
  readonly title: string;
  readonly field: Exclude<keyof LoadPoint, 'atMs'>;
  /** The minimum range of the y-axis, so that noise on an idle cluster stays flat. */
  readonly minRange: number;
  readonly format: (value: number) => string;
}

const count = (value: number): string => Math.round(value).toLocaleString('en-US');

const CHARTS: readonly Chart[] = [
  { title: 'Queries per second', field: 'queriesPerSecond', minRange: 100, format: count },
  { title: 'Client connections', field: 'connections', minRange: 10, format: count },
  { title: 'Replication lag', field: 'lagMs', minRange: 100, format: ms },
];

interface Line {
  readonly member: string;
  readonly points: readonly LoadPoint[];
}

/** The time axis. It grows by whole minutes, up to the length of the history. */
interface Span {
  readonly endMs: number;
  readonly lengthMs: number;
}

export function renderCharts(members: readonly string[], loads: Loads): Html {
  const lines = members.map((member) => ({ member, points: loads.get(member)?.points ?? [] }));
  const times = lines.flatMap(({ points }) => points.map(({ atMs }) => atMs));
  if (times.length === 0) return html``;
  const endMs = Math.max(...times);
  const minutes = Math.max(1, Math.ceil((endMs - Math.min(...times)) / MINUTE_MS));
  const span = { endMs, lengthMs: Math.min(HISTORY_MS, minutes * MINUTE_MS) };
  const errors = members.flatMap((member) => {
    const error = loads.get(member)?.error ?? null;
    return error === null ? [] : [html`<p>Cannot read the metrics of ${member}: ${error}</p>`];
  });
  return html`<div class="charts">${CHARTS.map((chart) => renderChart(chart, lines, span))}${errors}</div>`;
}

function renderChart(chart: Chart, lines: readonly Line[], span: Span): Html {
  const { title, field, format } = chart;
  const values = lines.flatMap(({ points }) => points.map((point) => point[field] ?? 0));
  const top = roundedUp(Math.max(chart.minRange, ...values));
  const paths = lines.map(
    ({ points }, index) =>
      html`<path class="s${index % COLOURS}" d="${pathOf(points, field, span, top)}"/>`,
  );
  const legend = lines.map(({ member, points }, index) => {
    const last = points.at(-1)?.[field] ?? null;
    return html`<span><i class="b${index % COLOURS}"></i>${member} <b>${last === null ? '–' : format(last)}</b></span>`;
  });
  return html`<figure class="chart"><h4>${title}<small>0 to ${format(top)}</small></h4>
    <svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label="${title}">${paths}</svg>
    <div class="axis"><span>${span.lengthMs / MINUTE_MS} min ago</span><span>now</span></div>
    <figcaption class="legend">${legend}</figcaption></figure>`;
}

/** A missing value or a pause interrupts the line: it is not drawn as zero. */
function pathOf(
  points: readonly LoadPoint[],
  field: Chart['field'],
  span: Span,
  top: number,
): string {
  let path = '';
  let drawnAtMs = Number.NEGATIVE_INFINITY;
  for (const { atMs, [field]: value } of points) {
    const x = WIDTH * (1 - (span.endMs - atMs) / span.lengthMs);
    if (value === null || x < 0) {
      drawnAtMs = Number.NEGATIVE_INFINITY;
      continue;
    }
    const y = HEIGHT * (1 - value / top);
    path += `${atMs - drawnAtMs > LONGEST_GAP_MS ? 'M' : 'L'}${x.toFixed(1)} ${y.toFixed(1)}`;
    drawnAtMs = atMs;
  }
  return path;
}

/** To 1, 2 or 5 times a power of ten. */
function roundedUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 5].find((step) => step * power >= value) ?? 10);
}
