import type { FailoverRecord } from '@radondb/api';
import { describeStep, reachedIn } from '@radondb/api/status';
import { type Html, html } from './html.ts';

/** The interval between two consecutive steps of a failover. */
export interface Segment {
  /** The step that ends the interval, such as `revoked` or `elected`. */
  readonly name: string;
  readonly fromMs: number;
  readonly durationMs: number;
}

/** Splits a change of primary into segments. Times are relative to `noticedAtMs`. */
export function segmentsOf(record: FailoverRecord): readonly Segment[] {
  const reached = reachedIn(record).filter(({ atMs }) => atMs >= record.noticedAtMs);
  let last = record.noticedAtMs;
  return reached.map(({ name, detail, atMs }) => {
    const segment = {
      name: detail ?? name,
      fromMs: last - record.noticedAtMs,
      durationMs: atMs - last,
    };
    last = atMs;
    return segment;
  });
}

const COLOURS = 8;

/** Renders the bar and legend of one change of primary. The full width represents `scaleMs`. */
export function renderTimeline(record: FailoverRecord, scaleMs: number): Html {
  const segments = segmentsOf(record).map((it) => ({ ...it, name: describeStep(it.name) }));
  const x = (ms: number): string => ((ms / scaleMs) * 1000).toFixed(1);
  const bars = segments.map(
    (it, index) => html`<rect class="s${index % COLOURS}" x="${x(it.fromMs)}" y="0" height="18"
      width="${x(Math.max(it.durationMs, scaleMs / 500))}"><title>${it.name}: ${ms(it.durationMs)}</title></rect>`,
  );
  const legend = segments.map(
    (it, index) =>
      html`<span><i class="b${index % COLOURS}"></i>${it.name} <b>${ms(it.durationMs)}</b></span>`,
  );
  return html`<svg viewBox="0 0 1000 18" preserveAspectRatio="none" role="img"
    aria-label="${segments.map((it) => `${it.name} ${ms(it.durationMs)}`).join(', ')}">${bars}</svg>
    <div class="legend">${legend}</div>`;
}

export function ms(value: number): string {
  if (value >= 10_000) return `${(value / 1_000).toFixed(1)} s`;
  return `${value < 10 && value % 1 !== 0 ? value.toFixed(1) : Math.round(value)} ms`;
}

export function utc(time: number | string): string {
  return `${new Date(time).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}
