import type { ClientFinding } from '@radondb/agent-client/activity';
import type { FailoverRecord, MemberStatus } from '@radondb/api';
import { describeLag, kindOf, unavailableMs } from '@radondb/api/status';
import type { ClusterView, MemberView } from '../cluster/cluster-view.ts';
import { renderCharts } from './charts.ts';
import { renderHistoryFrame } from './history.ts';
import { copyable, type Html, html } from './html.ts';
import type { Loads } from './load-history.ts';
import { renderOverview } from './overview.ts';
import { type FindingsOf, unchecked } from './recent-findings.ts';
import { LOCAL_SOURCE, type PageSource } from './source.ts';
import { type State, stateOf } from './state.ts';
import { ms, renderTimeline, utc } from './timeline.ts';

/** The number of recent changes of primary that are shown. */
const SHOWN = 12;

/**
 * Renders the content of `<main>`. The browser patches it node by node, so a part that comes and goes
 * has an element of its own around it.
 */
export function renderClusters(
  views: readonly ClusterView[],
  loads: Loads = new Map(),
  source: PageSource = LOCAL_SOURCE,
  findingsOf: FindingsOf = () =>
    unchecked('Only the user who started this page can check the clients.'),
): string {
  const states = views.map((view) => ({
    view,
    state: stateOf(view, loads, findingsOf(view.cluster), Date.now()),
  }));
  const links = states.map(
    ({ view, state }, index) =>
      html`<a class="${state.tone}" href="#c${index}"><b>${view.cluster.metadata.name}</b> ${state.headline}</a>`,
  );
  const sections = states.map(
    ({ view, state }, index) =>
      html`<section id="c${index}">${renderCluster(view, state, loads, source)}</section>`,
  );
  return html`<nav>${views.length > 1 ? links : []}</nav>${sections}`.html;
}

export function renderProblem(problem: string): string {
  return html`<div class="summary unknown"><h2>No status</h2><p>${problem}</p></div>`.html;
}

function renderCluster(view: ClusterView, state: State, loads: Loads, source: PageSource): Html {
  const { cluster } = view;
  const { members = [], readyMembers = '–', epoch = '–' } = cluster.status ?? {};
  const names = members.map(({ name }) => name);
  return html`<div class="summary ${state.tone}">
      <header><h2>${cluster.metadata.name} <i></i><span>${state.headline}</span></h2>
      <dl class="facts">${roleFacts(view)}${fact('ready', readyMembers)}${fact('epoch', epoch)}</dl></header>
      <ul>${state.findings.map(finding)}</ul><ul>${state.causes.map((it) => html`<li>${it}</li>`)}</ul></div>
    ${renderOverview(view, source, Date.now())}
    <div class="topology">${members.map((member) => memberCard(member, viewOf(view, member)))}</div>
    <div>${renderCharts(names, loads)}</div>
    ${renderHistoryFrame(cluster)}
    <div>${failovers(view.failovers)}</div><div>${interruptions(view)}</div>`;
}

function finding({ message, advice, commands }: ClientFinding): Html {
  return html`<li><b>${message}</b><p>${advice}</p>${commands.map((it) => copyable(it, it))}</li>`;
}

function roleFacts({ cluster: { status } }: ClusterView): Html {
  const sites = status?.sites;
  // With a full disk, the status names no primary, although one is running.
  const running = status?.members?.find(({ state }) => state === 'primary');
  const primary = fact('primary', status?.primary ?? running?.name ?? 'none');
  if (sites === undefined) return primary;
  return html`${sites.role === 'Standby' ? fact('lead', sites.lead ?? 'none') : primary}
    ${fact('active site', `${sites.active}, term ${sites.term}`)}${fact('link', sites.link.toLowerCase())}
    ${fact('standby lag', describeLag(sites))}`;
}

function memberCard(member: MemberStatus, extra: MemberView | undefined): Html {
  const kind = cardKind(member, extra);
  const lag = member.role === 'primary' || member.lagMs === undefined ? '–' : ms(member.lagMs);
  return html`<article class="member ${kind}">
    <h3>${member.name}<span class="role">${member.role}</span></h3>
    <p class="state"><i></i>${member.state}</p>
    <p class="why">${extra?.agentFailed === true ? extra.agent : member.why}</p>
    <p class="why">${extra?.raftRole === 'leader' ? 'Its agent coordinates elections (raft leader). Any member can have that role.' : ''}</p>
    <dl>${fact('lag', lag)}${fact('MySQL', member.version ?? '–')}
    ${extra === undefined ? html`` : localFacts(member, extra)}</dl>
    ${member.errant === undefined ? html`` : html`<p class="errant">errant: <code>${member.errant}</code></p>`}
  </article>`;
}

/** Only the local runtime knows these. */
function localFacts({ local }: MemberStatus, extra: MemberView): Html {
  return html`${fact('connections', extra.connections ?? '–')}
    ${fact('port', local?.mysqlPort ?? '–')}${fact('restarts', extra.restarts)}
    ${fact('mysqld pid', local?.mysqldPid ?? '–')}${fact('agent pid', local?.agentPid || '–')}`;
}

function cardKind(member: MemberStatus, extra: MemberView | undefined): string {
  if (extra?.agentFailed === true || ['failed', 'unreachable'].includes(member.state)) return 'bad';
  if (member.state === 'primary') return 'primary';
  return member.state === 'following' ? 'good' : 'busy';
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
    }) => html`<li><div class="what brief"><span class="cause" title="${cause}">${cause}</span>
    <time datetime="${at}">${utc(at)}</time><strong>${ms(total)}</strong></div></li>`,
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
    <time datetime="${at}">${utc(at)}</time>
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
