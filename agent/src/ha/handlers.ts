/** What the agent does for each endpoint of its API. */

import { type HealthStreams, PeerRefusedError } from '@radondb/agent-client';
import { DRILL_CRASH_VARIABLE, type SwitchoverAnswer, type SwitchoverRequest } from '@radondb/api';
import type { MembersRequest, WantedMember } from '@radondb/api/agent-protocol';
import {
  Accounts,
  checkPassword,
  NotPrimaryError,
  readMarkedAccounts,
} from '@radondb/mysql/accounts';
import type { HostRestrictions } from '@radondb/proxy';
import { timeoutSignal } from '@radondb/runtime';
import { checkBackup, offerDonor } from '../features/backup/backup-source.ts';
import { restoreHandlers } from '../features/backup/restore/handlers.ts';
import { readKnownStates } from '../features/events/event-store.ts';
import type { MigrationContext } from '../features/migration/state.ts';
import { activityHandlers } from '../features/sessions/handlers.ts';
import { UndoKeeper } from '../features/undo/keeper.ts';
import type { Verifier } from '../features/verify/verifier.ts';
import { hotTablesHandler } from '../features/warming/survey.ts';
import type { AgentHandlers } from '../http/agent-api.ts';
import { ApiFailureError } from '../http/api-failure.ts';
import type { PeerWatch } from './cluster/peer-watch.ts';
import { currentPrimaryship } from './core/cluster-log.ts';
import type { MemberContext } from './member/context.ts';
import type { Member } from './member/member.ts';
import { isSameMembership } from './member/membership/membership.ts';
import { allowForceApply } from './member/repair/force-apply.ts';
import type { Monitor } from './member/report/monitor.ts';
import { servingEpoch, staysReadOnly } from './member/roles.ts';
import { upgradeChecksOf } from './member/series.ts';
import { policyReaders } from './member/site/policy-gaps.ts';
import { unprotectedMembers } from './member/site/unprotected.ts';
import { SupersededError } from './member/superseded-error.ts';
import { SwitchoverRefusedError, waitUntilApplied } from './member/switchover/switchover.ts';
import type { VolumeCheck } from './member/volume/check.ts';
import { replicaAccounts } from './mysqld/accounts/replica-accounts.ts';
import { SessionQueries } from './proxy/server-queries.ts';
import { type Settings, SettingsRefusedError } from './settings/settings.ts';

export interface HandlerParts {
  readonly context: MigrationContext;
  readonly member: Member;
  readonly monitor: Monitor;
  readonly peerWatch: PeerWatch;
  readonly streams: HealthStreams;
  readonly hosts: HostRestrictions;
  readonly verifier: Verifier;
  readonly instance: string;
  readonly volume: VolumeCheck;
  readonly settings: Settings | undefined;
}

export function createHandlers(parts: HandlerParts): AgentHandlers {
  const { context, member, monitor, peerWatch, settings } = parts;
  const { config, credentials, server, clock, log } = context;
  const { agent, replication } = credentials;
  const ownUsers = [agent.user, replication.user, ...replicaAccounts(replication.user)];
  const accounts = new Accounts({
    write: (options, work) => server.sql.write(options, work),
    ownUsers,
    onSessionsEnded: (n) => context.disconnections.record('agent', 'AccessWithdrawn', n),
    isReadOnly: () => staysReadOnly(context),
    unprotected: () => unprotectedMembers(context),
    ...policyReaders(context),
    inheritsCollation: config.inheritsCollation === true,
    get applicationUser() {
      return credentials.application.user;
    },
    ...{ clock, log },
  });
  const sessions = new SessionQueries(server);
  const upgradeChecks = upgradeChecksOf(context);
  const undo = new UndoKeeper(context, () => {
    requireOpenPrimary(context);
    if (staysReadOnly(context))
      throw new SupersededError('An undo needs a writable primary, and spec.readOnly is set');
  });
  return {
    ...restoreHandlers(context, monitor),
    ...activityHandlers(context, ownUsers),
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
    events: async (_request, { signal }) => {
      const use = { what: 'read events', deadlineMs: 2_000, signal };
      return { events: server.state === 'up' ? await server.sql.write(use, readKnownStates) : [] };
    },
    hotTables: hotTablesHandler(context),
    hostPatterns: (_request, { response }) => parts.hosts.answer(response.req.socket.remoteAddress),
    inspectSessions: ({ ids }, { signal }) => sessions.inspect(ids, signal),
    locateSession: ({ id }, { signal }) => sessions.locate(id, signal),
    backupDonor: (request, { signal }) => offerDonor(context, request, signal),
    snapshotDonor: async (request, { signal }) => ({
      member: (await offerDonor(context, request, signal)).member,
    }),
    backupCheck: (request) => checkBackup(context, request),
    setMembers: (request) => setMembers(context, request),
    setReadOnly: async ({ readOnly }) => {
      // Always through the log, because this member's state may be out of date.
      await context.cluster.propose({ kind: 'read-only', readOnly }, { timeoutMs: 5_000 });
    },
    upgradeCheck: (request) => upgradeChecks.check(request),
    silence: (request) => member.silence(request),
    rebuild: (request, { signal }) => member.rebuild(request, signal),
    forceApply: async (request) => allowForceApply(context, request),
    setMigration: (request) => context.migration.configure(request),
    verify: async (request) => parts.verifier.request(request),
    undo: (request, { signal }) => undo.ask(request, signal),
    flush: () => context.flush.request(),
    fence: ({ fenced }) => member.fence(fenced),
    crash: async ({ drillId }) => {
      if (drillId !== process.env[DRILL_CRASH_VARIABLE])
        throw new ApiFailureError(409, 'REFUSED', 'a drill can crash only its own scratch cluster');
      requireOpenPrimary(context);
      // Nothing is prepared, so the agent must detect the exit as it does after any other crash.
      await context.supervisor.kill('Drill');
    },
    accounts: async (request, { signal }) => {
      requireOpenPrimary(context);
      return await accounts.apply(request, signal);
    },
    markedAccounts: async (_request, { signal }) => {
      requireOpenPrimary(context);
      const use = { what: 'list the accounts', deadlineMs: 5_000, signal };
      return await server.sql.write(use, readMarkedAccounts);
    },
    checkPassword: (request, { signal }) =>
      server.sql.write({ what: 'compare a password', deadlineMs: 5_000, signal }, (session) =>
        checkPassword(session, request),
      ),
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
  const primary = currentPrimaryship(cluster.state)?.primary;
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

/** @throws NotPrimaryError unless this member is the primary and accepts clients */
function requireOpenPrimary(context: MemberContext): void {
  const { cluster, config } = context;
  const primary = currentPrimaryship(cluster.state)?.primary ?? null;
  const isOpen = cluster.state.phase === 'open' && servingEpoch(context) !== null;
  if (primary !== config.member || !isOpen)
    throw new NotPrimaryError(primary === config.member ? null : primary);
}
