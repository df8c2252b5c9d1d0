/** Where clients are sent, as this agent sees it: the committed open primary that serves, and replicas that are in sync. */
import type { Route, RouteTarget } from '@radondb/api';
import type { PeerConfig } from '../config/agent-config.ts';
import type { ClusterState } from '../core/cluster-log.ts';
import { currentPrimaryship } from '../core/cluster-log.ts';
import { PAUSE_LIMITS } from '../core/pause.ts';
import type { HealthTable } from './health-table.ts';

const HEARD_WITHIN_MS = 3_000;
/** Of the primary, whose clients would be cut off: one that nobody tells of changes must not lead them to a former primary for ever. */
const PRIMARY_HEARD_WITHIN_MS = 15_000;

/** For how long this process was stopped lately: it has not read yet what the others have said meanwhile. */
export class Absence {
  #askedAtMs = Number.POSITIVE_INFINITY;
  #last = { forMs: 0, untilMs: 0 };

  /** In milliseconds; to be asked several times a second. */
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
  /** How late this agent was lately: what it has not read yet is no silence of the others. */
  readonly lateMs?: number;
  /** Set on a standby, whose lead serves reads like any replica. */
  readonly activeSite?: string | undefined;
}): Route {
  const { state, peers, health, nowMs, lateMs = 0, activeSite } = view;
  const current = currentPrimaryship(state);
  const target = (name: string): RouteTarget | null => {
    const peer = peers.find((p) => p.name === name);
    if (peer === undefined) return null;
    const told = health.of(name);
    // A silent replica gets no new clients, but keeps its sessions through a short outage.
    const isSilent = nowMs - (told?.heardAtMs ?? nowMs) >= HEARD_WITHIN_MS + lateMs;
    const isPrimary = name === current?.primary && activeSite === undefined;
    const draining = told?.health.draining === true || (isSilent && !isPrimary);
    const leaving = told?.health.readersLeave === true && !isPrimary;
    const flags = { ...(draining && { draining }), ...(leaving && { leaving }) };
    return { member: name, host: peer.host, port: peer.mysqlPort, ...flags };
  };
  const primary = current === null ? null : health.of(current.primary);
  const isHeard = primary !== null && nowMs - primary.heardAtMs < PRIMARY_HEARD_WITHIN_MS + lateMs;
  const serves = isHeard && primary.health.serving === state.epoch;
  const open = view.caughtUp && state.phase === 'open' && serves;
  const replicas = peers
    .filter((p) => p.name !== current?.primary || activeSite !== undefined)
    .filter((p) => {
      const told = health.of(p.name);
      return (
        told?.health.synced === true &&
        told.health.mysqld === 'up' &&
        nowMs - told.heardAtMs < PAUSE_LIMITS.keepMs + lateMs
      );
    })
    .map((p) => target(p.name))
    .filter((t): t is RouteTarget => t !== null);
  if (activeSite !== undefined)
    return { epoch: state.epoch, open, activeSite, primary: null, replicas };
  return {
    epoch: state.epoch,
    open,
    ...(open && primary?.health.handsOver === true ? { handsOver: true } : {}),
    primary: open && current !== null ? target(current.primary) : null,
    replicas,
  };
}
