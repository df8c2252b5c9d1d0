/** The endpoints of the failover protocol, the proxies and the settings. Features add their own. */

import { type HealthStreams, PeerRefusedError } from '@radondb/agent-client';
import type { SwitchoverAnswer, SwitchoverRequest } from '@radondb/api';
import type { MembersRequest, WantedMember } from '@radondb/api/agent-protocol';
import type { HostRestrictions } from '@radondb/proxy';
import { timeoutSignal } from '@radondb/runtime';
import type { AgentHandlers } from '../http/agent-api.ts';
import { ApiFailureError } from '../http/api-failure.ts';
import type { PeerWatch } from './cluster/peer-watch.ts';
import { currentPrimaryTerm } from './core/cluster-log.ts';
import type { MemberContext } from './member/context.ts';
import type { Member } from './member/member.ts';
import { isSameMembership } from './member/membership/membership.ts';
import { allowForceApply } from './member/repair/force-apply.ts';
import { SupersededError } from './member/superseded-error.ts';
import { SwitchoverRefusedError, waitUntilApplied } from './member/switchover/switchover.ts';
import type { VolumeCheck } from './member/volume/check.ts';
import { SessionQueries } from './proxy/server-queries.ts';
import { type Settings, SettingsRefusedError } from './settings/settings.ts';

export interface HandlerParts {
  readonly context: MemberContext;
  readonly member: Member;
  readonly peerWatch: PeerWatch;
  readonly streams: HealthStreams;
  readonly hosts: HostRestrictions;
  readonly instance: string;
  readonly volume: VolumeCheck;
  readonly settings: Settings | undefined;
}

export function createHandlers(parts: HandlerParts): AgentHandlers {
  const { context, member, peerWatch, settings } = parts;
  const { config, server } = context;
  const sessions = new SessionQueries(server);
  return {
    promise: (request, { signal }) => {
      if (request.clusterId !== config.clusterId)
        throw new SupersededError('the request is for another cluster');
      return member.promise(request, signal);
    },
    health: (health, { response }) => {
      if (peerWatch.hear(health, response.req.socket)) parts.streams.offer(health);
    },
    instance: () => ({ instance: parts.instance }),
    volumeStamp: (request, { caller, signal }) => parts.volume.answer(caller.name, request, signal),
    switchover: (request, { signal }) => switchover(parts, request, signal),
    applied: async (request, { signal }) => {
      // The primary still accepts writes, and the promotion will close this member's sessions.
      const readers = request.isNext && member.drainReaders(request.timeoutMs / 2);
      await Promise.all([waitUntilApplied(context, request, signal), readers]);
    },
    mark: async ({ epoch }) => ({ gtid: await member.mark(epoch) }),
    hostPatterns: (_request, { response }) => parts.hosts.answer(response.req.socket.remoteAddress),
    inspectSessions: ({ ids }, { signal }) => sessions.inspect(ids, signal),
    locateSession: ({ id }, { signal }) => sessions.locate(id, signal),
    setMembers: (request) => setMembers(context, request),
    setReadOnly: async ({ readOnly }) => {
      // Always through the log, because this member's state may be out of date.
      await context.cluster.propose({ kind: 'read-only', readOnly }, { timeoutMs: 5_000 });
    },
    silence: (request) => member.silence(request),
    rebuild: (request, { signal }) => member.rebuild(request, signal),
    forceApply: async (request) => allowForceApply(context, request),
    flush: () => context.flush.request(),
    fence: ({ fenced }) => member.fence(fenced),
    ...(settings && {
      configure: (request) => settings.apply(request, server, context.logins),
      setSites: ({ sites }) => {
        settings.sites = sites ?? undefined;
      },
    }),
  };
}

/** Any member accepts the request and proposes it. The raft leader and the primary act on it. */
async function setMembers(
  { cluster }: MemberContext,
  { members, readers = [] }: MembersRequest,
): Promise<void> {
  const { settings } = cluster.state;
  const address = (member: WantedMember): WantedMember => {
    const { name, raftId, host, raftPort, apiPort, mysqlPort } = member;
    return { name, raftId, host, raftPort, apiPort, mysqlPort };
  };
  const asked = {
    members: members.map(address),
    readers: readers.map((it) => ({ ...address(it), delaySeconds: it.delaySeconds })),
  };
  if (settings !== null && isSameMembership(settings, asked)) return;
  const version = (settings?.version ?? 0) + 1;
  const entry = { kind: 'settings' as const, version, ...asked };
  const { applied, reason } = await cluster.propose(entry, { timeoutMs: 5_000 });
  if (!applied) throw new SettingsRefusedError(`the members were not changed: ${reason}`);
}

/** Any member accepts the request and forwards it to the primary. */
export async function switchover(
  { context, member }: HandlerParts,
  request: SwitchoverRequest,
  caller: AbortSignal,
): Promise<SwitchoverAnswer> {
  const { cluster, config, peers } = context;
  const signal = timeoutSignal(request.timeoutMs, caller);
  const primary = currentPrimaryTerm(cluster.state)?.primary;
  try {
    if (primary === undefined || primary === config.member || cluster.state.phase !== 'open')
      return await member.switchover(request, signal);
    return await peers.switchover(primary, request, { signal }).catch((error: unknown) => {
      // The caller adds "refused" to the message itself.
      if (!(error instanceof PeerRefusedError) || error.code !== 'REFUSED') throw error;
      throw new SwitchoverRefusedError(`on ${primary}, ${error.explanation}`, error.details);
    });
  } catch (error) {
    const isLate =
      error instanceof PeerRefusedError
        ? error.code === 'TIMEOUT'
        : signal.aborted && error === signal.reason;
    if (!isLate) throw error;
    // An election that has started cannot be canceled.
    const message = `The switchover did not complete within ${request.timeoutMs} ms and may still complete. Check which member is the primary before you try again.`;
    throw new ApiFailureError(504, 'TIMEOUT', message);
  }
}
