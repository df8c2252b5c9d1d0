/** Computes the route for clients: the open primary, and the replicas that are in sync. */
import type { Route, RouteTarget } from '@radondb/api';
import type { PeerConfig } from '../../config/agent-config.ts';
import type { ClusterState } from '../core/cluster-log.ts';
import { currentPrimaryTerm } from '../core/cluster-log.ts';
import { PAUSE_LIMITS } from '../core/pause.ts';
import type { HealthTable } from './health-table.ts';

const HEARD_WITHIN_MS = 3_000;
/**
 * The primary's limit is longer, because dropping it disconnects its clients. There is a limit so
 * that an isolated agent does not route to a former primary forever.
 */
const PRIMARY_HEARD_WITHIN_MS = 15_000;

/** Detects that this process was suspended, and has not read its peers' latest reports yet. */
export class Absence {
  #askedAtMs = Number.POSITIVE_INFINITY;
  #last = { forMs: 0, untilMs: 0 };

  /** The duration of a recent suspension in milliseconds. Call it several times a second. */
  lately(nowMs: number): number {
    const forMs = nowMs - this.#askedAtMs;
    this.#askedAtMs = nowMs;
    if (forMs > HEARD_WITHIN_MS) this.#last = { forMs, untilMs: nowMs + HEARD_WITHIN_MS };
    return nowMs < this.#last.untilMs ? this.#last.forMs : 0;
  }
}

export function routeOf(view: {
  readonly state: ClusterState;
  readonly peers: readonly PeerConfig[];
  readonly health: HealthTable;
  readonly nowMs: number;
  readonly caughtUp: boolean;
  /** This agent's recent delay. Reports that it has not read yet do not count as silence. */
  readonly lateMs?: number;
  /** Set on a standby, whose lead serves reads like any replica. */
  readonly activeSite?: string | undefined;
}): Route {
  const { state, peers, health, nowMs, lateMs = 0, activeSite } = view;
  const current = currentPrimaryTerm(state);
  const target = (name: string): RouteTarget | null => {
    const peer = peers.find((p) => p.name === name);
    if (peer === undefined) return null;
    const report = health.of(name);
    // A silent replica gets no new clients, but keeps its sessions through a short outage.
    const isSilent = nowMs - (report?.heardAtMs ?? nowMs) >= HEARD_WITHIN_MS + lateMs;
    const isPrimary = name === current?.primary && activeSite === undefined;
    const isInDoubt = isSilent || report?.health.awaitsElection === true;
    const draining = report?.health.draining === true || (isInDoubt && !isPrimary);
    const leaving = report?.health.readersLeave === true && !isPrimary;
    const flags = { ...(draining && { draining }), ...(leaving && { leaving }) };
    return { member: name, host: peer.host, port: peer.mysqlPort, ...flags };
  };
  const primary = current === null ? null : health.of(current.primary);
  const isHeard = primary !== null && nowMs - primary.heardAtMs < PRIMARY_HEARD_WITHIN_MS + lateMs;
  const { serving, keepsSessions, epoch } = primary?.health ?? {};
  const serves = isHeard && (keepsSessions ? epoch : serving) === state.epoch;
  const open = view.caughtUp && state.phase === 'open' && serves;
  const running = peers
    .filter((p) => p.name !== current?.primary || activeSite !== undefined)
    .flatMap((p) => health.of(p.name) ?? [])
    .filter(
      (it) => it.health.mysqld === 'up' && nowMs - it.heardAtMs < PAUSE_LIMITS.keepMs + lateMs,
    )
    .map((it) => it.health);
  const replicas = running
    .filter((it) => it.synced || it.awaitsElection)
    .flatMap((it) => target(it.member) ?? []);
  const lagging = running.filter((it) => it.lagging).flatMap((it) => target(it.member) ?? []);
  const readable = { replicas, ...(lagging.length > 0 && { lagging }) };
  if (activeSite !== undefined)
    return { epoch: state.epoch, open, activeSite, primary: null, ...readable };
  return {
    epoch: state.epoch,
    open,
    ...(open && primary?.health.handsOver === true ? { handsOver: true } : {}),
    ...(open && primary?.health.idleSessionsLeave === true && { idleSessionsLeave: true }),
    primary: open && current !== null ? target(current.primary) : null,
    ...readable,
  };
}
