/** The tiles of the first screen: the endpoints, the last outage and the last backup. */
import { localName, type MysqlCluster } from '@radondb/api';
import { kindOf, unavailableMs } from '@radondb/api/status';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { copyable, type Html, html } from './html.ts';
import type { PageSource } from './source.ts';
import { ms, utc } from './timeline.ts';

export function renderOverview(view: ClusterView, source: PageSource, nowMs: number): Html {
  const { metadata, status } = view.cluster;
  const name = view.members.length > 0 ? localName(metadata) : metadata.name;
  const copy = (title: string, text: string | undefined, kind = ''): Html =>
    text === undefined ? html`` : tile(title, copyable(text, title), '', kind);
  const { primary, replicas, binlog } = status?.endpoints ?? {};
  return html`<div class="tiles">${copy('Write endpoint', primary)}${copy('Read endpoint', replicas)}
    ${lastOutage(view, nowMs)}${lastBackup(view.cluster, nowMs)}
    ${copy('Open a client', source.command(`mysql ${name}`), 'wide')}
    ${copy('Print the credentials', source.command(`credentials ${name}`), 'wide')}
    ${copy('Binary log endpoint', binlog, 'wide')}</div>`;
}

function lastOutage({ cluster, failovers }: ClusterView, nowMs: number): Html {
  const [last] = [
    ...failovers
      .filter((it) => kindOf(it) !== 'bootstrap')
      .map((it) => ({ atMs: it.noticedAtMs, kind: kindOf(it), lengthMs: unavailableMs(it) }))
      .slice(-1),
    ...(cluster.status?.interruptions ?? []).map(({ at, unavailableMs: lengthMs }) => ({
      atMs: Date.parse(at),
      kind: 'interruption',
      lengthMs,
    })),
  ].sort((a, b) => b.atMs - a.atMs);
  if (last === undefined) return tile('Last outage', 'None recorded', '');
  const { atMs, kind, lengthMs } = last;
  if (lengthMs === null)
    return tile('Last outage', 'In progress', html`${kind} since ${time(atMs)}`);
  return tile('Last outage', ago(nowMs - atMs), html`${ms(lengthMs)} ${kind} at ${time(atMs)}`);
}

function lastBackup({ spec, status }: MysqlCluster, nowMs: number): Html {
  if (spec.backup === undefined) return tile('Last backup', 'None', 'spec.backup is not set');
  const recent = status?.conditions?.find(({ type }) => type === 'BackupRecent');
  // Only the condition knows of a failed verification, and of backups without an archive.
  const at = /has the data as of (\S+Z)/.exec(recent?.message ?? '')?.[1];
  if (at === undefined) return tile('Last backup', recent ? 'None' : 'Unknown', '');
  const until = status?.recoverable?.at(-1)?.to;
  const note = until === undefined ? html`as of ${time(at)}` : html`recoverable to ${time(until)}`;
  return tile(
    'Last backup',
    html`<span title="${utc(at)}">${ago(nowMs - Date.parse(at))}</span>`,
    note,
  );
}

function tile(title: string, value: string | Html, note: string | Html, kind = ''): Html {
  return html`<div class="${kind}"><h4>${title}</h4><p>${value}</p><small>${note}</small></div>`;
}

const time = (at: number | string): Html => html`<time>${utc(at)}</time>`;

function ago(ageMs: number): string {
  const minutes = Math.floor(ageMs / 60_000);
  if (minutes < 120) return minutes < 1 ? 'just now' : `${minutes} min ago`;
  return minutes < 2_880
    ? `${Math.floor(minutes / 60)} h ago`
    : `${Math.floor(minutes / 1_440)} days ago`;
}
