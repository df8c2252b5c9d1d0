import type { FailoverRecord, MemberStatus } from '@radondb/api';
import { isTrue } from '@radondb/api';
import type { ConditionType } from '@radondb/api/status';
import {
  describeLag,
  describeRecoverable,
  kindOf,
  needsAttention,
  unavailableMs,
} from '@radondb/api/status';
import type { ClusterView, MemberView } from '../cluster/cluster-view.ts';
import { renderCharts } from './charts.ts';
import { renderHistoryFrame } from './history.ts';
import { type Html, html } from './html.ts';
import type { Loads } from './load-history.ts';
import { LOCAL_SOURCE, type PageSource } from './source.ts';
import { ms, renderTimeline } from './timeline.ts';

/** The number of recent changes of primary that are shown. */
const SHOWN = 12;

/** Renders the content of `<main>`, which is replaced on every update. */
export function renderClusters(
  views: readonly ClusterView[],
  loads: Loads = new Map(),
  source: PageSource = LOCAL_SOURCE,
): string {
  const problem = source.problem();
  if (problem !== null) return html`<p class="problems">${problem}</p>`.html;
  if (views.length === 0) return html`<p class="empty">Starting…</p>`.html;
  return views.map((view) => renderCluster(view, loads, source).html).join('');
}

function renderCluster(view: ClusterView, loads: Loads, source: PageSource): Html {
  const { cluster } = view;
  const status = cluster.status ?? {};
  const members = status.members ?? [];
  const recoverable = describeRecoverable(status);
  const names = members.map(({ name }) => name);
  return html`<section>
    <header><h2>${cluster.metadata.name}</h2>${badges(view)}
      <dl class="facts">${fact('epoch', status.epoch ?? '–')}${fact('members', status.readyMembers ?? '–')}
      ${roleFacts(view)}
      ${recoverable === null ? html`` : fact('recoverable', recoverable)}</dl></header>
    ${problems(view)}
    <div class="topology">${members.map((member) => memberCard(member, viewOf(view, member)))}</div>
    ${renderCharts(names, loads)}
    ${renderHistoryFrame(cluster)}
    ${endpoints(view, source)}
    ${failovers(view.failovers)}
    ${interruptions(view)}
  </section>`;
}

function roleFacts({ cluster: { status } }: ClusterView): Html {
  const sites = status?.sites;
  const primary = fact('primary', status?.primary ?? 'none');
  if (sites === undefined) return primary;
  return html`${sites.role === 'Standby' ? fact('lead', sites.lead ?? 'none') : primary}
    ${fact('active site', `${sites.active}, term ${sites.term}`)}${fact('link', sites.link.toLowerCase())}
    ${fact('standby lag', describeLag(sites))}`;
}

function badges(view: ClusterView): Html {
  const sites = view.cluster.status?.sites;
  const badge = (type: ConditionType, words: readonly [string, string]): Html =>
    isTrue(view.cluster, type)
      ? html`<span class="badge good">${words[0]}</span>`
      : html`<span class="badge bad">${words[1]}</span>`;
  return html`${badge('Ready', ['Ready', 'Not ready'])}
    ${sites?.role === 'Standby' ? html`<span class="badge">Standby of ${sites.active}</span>` : badge('Available', ['Accepting writes', 'No writes'])}
    ${badge('Redundant', ['Redundant', 'Not redundant'])}`;
}

function problems(view: ClusterView): Html {
  const bad = (view.cluster.status?.conditions ?? []).filter(
    (it) => needsAttention(it) && it.message !== '',
  );
  if (bad.length === 0) return html``;
  return html`<ul class="problems">${bad.map(
    (it) => html`<li><b>${it.type}</b> ${it.message} <code>${it.reason}</code></li>`,
  )}</ul>`;
}

function memberCard(member: MemberStatus, extra: MemberView | undefined): Html {
  const kind = cardKind(member, extra);
  const lag = member.role === 'primary' || member.lagMs === undefined ? '–' : ms(member.lagMs);
  return html`<article class="member ${kind}">
    <h3>${member.name}<span class="role">${member.role}</span></h3>
    <p class="state"><i></i>${member.state}</p>
    <p class="why">${extra?.agentFailed === true ? extra.agent : member.why}</p>
    <dl>${fact('lag', lag)}${fact('MySQL', member.version ?? '–')}
    ${extra === undefined ? html`` : localFacts(member, extra)}</dl>
    ${member.errant === undefined ? html`` : html`<p class="errant">errant: <code>${member.errant}</code></p>`}
  </article>`;
}

/** Only the local runtime knows these. */
function localFacts({ local }: MemberStatus, extra: MemberView): Html {
  return html`${fact('connections', extra.connections ?? '–')}${fact('raft', extra.raftRole ?? '–')}
    ${fact('port', local?.mysqlPort ?? '–')}${fact('restarts', extra.restarts)}
    ${fact('mysqld pid', local?.mysqldPid ?? '–')}${fact('agent pid', local?.agentPid || '–')}`;
}

function cardKind(member: MemberStatus, extra: MemberView | undefined): string {
  if (extra?.agentFailed === true || ['failed', 'unreachable'].includes(member.state)) return 'bad';
  if (member.state === 'primary') return 'primary';
  return member.state === 'following' ? 'good' : 'busy';
}

function endpoints(view: ClusterView, source: PageSource): Html {
  const found = view.cluster.status?.endpoints;
  if (found === undefined) return html``;
  const { name } = view.cluster.metadata;
  return html`<div class="endpoints">
    <div><h4>Writes</h4><code>${found.primary}</code><small>follows the primary</small></div>
    <div><h4>Reads</h4><code>${found.replicas}</code><small>balanced across replicas</small></div>
    ${found.binlog === undefined ? html`` : html`<div><h4>Binary log</h4><code>${found.binlog}</code><small>follows the primary</small></div>`}
    <div><h4>Connect</h4><code>${source.command(`mysql ${name}`)}</code><small>in a terminal</small></div>
  </div>`;
}

function failovers(records: readonly FailoverRecord[]): Html {
  const shown = records.slice(-SHOWN).reverse();
  if (shown.length === 0) return html``;
  // All rows share one scale, except a start, which can take minutes instead of a second.
  const isStart = (it: FailoverRecord): boolean => ['bootstrap', 'restart'].includes(kindOf(it));
  const longest = (kind: (it: FailoverRecord) => boolean): number =>
    Math.max(1, ...shown.filter(kind).map((it) => unavailableMs(it) ?? 0));
  const scale = longest((it) => !isStart(it));
  const rows = shown.map((it, index) =>
    failoverRow(it, {
      scaleMs: isStart(it) ? unavailableMs(it) || 1 : scale,
      isLatest: index === 0,
    }),
  );
  return html`<h4 class="timeline-title">Changes of primary</h4><ol class="timeline">${rows}</ol>`;
}

function interruptions({ cluster }: ClusterView): Html {
  const rows = (cluster.status?.interruptions ?? []).map(
    ({
      at,
      cause,
      unavailableMs: total,
    }) => html`<li><div class="what"><span class="cause" title="${cause}">${cause}</span>
    <time datetime="${at}">${at.slice(0, 19).replace('T', ' ')} UTC</time><strong>${ms(total)}</strong></div></li>`,
  );
  if (rows.length === 0) return html``;
  return html`<h4 class="timeline-title">Other periods without writes</h4><ol class="timeline">${rows}</ol>`;
}

function failoverRow(
  record: FailoverRecord,
  options: { readonly scaleMs: number; readonly isLatest: boolean },
): Html {
  const total = unavailableMs(record);
  // An older epoch whose primary never accepted clients was superseded by the next one.
  const unfinished = options.isLatest ? 'in progress' : 'superseded';
  const at = new Date(record.noticedAtMs).toISOString();
  const who = record.from === null ? `${record.to ?? '…'}` : `${record.from} → ${record.to ?? '…'}`;
  return html`<li><div class="what"><span class="kind ${kindOf(record)}">${kindOf(record)}</span>
    <b>${who}</b><span class="cause" title="${record.cause}">${record.cause}</span>
    <time datetime="${at}">${at.slice(0, 19).replace('T', ' ')} UTC</time>
    <span class="epoch">epoch ${record.epoch}</span>
    <strong>${total === null ? unfinished : ms(total)}</strong></div>
    ${renderTimeline(record, options.scaleMs)}</li>`;
}

function fact(name: string, value: string | number): Html {
  return html`<div><dt>${name}</dt><dd>${value}</dd></div>`;
}

function viewOf(view: ClusterView, member: MemberStatus): MemberView | undefined {
  return view.members.find((it) => it.name === member.name);
}
