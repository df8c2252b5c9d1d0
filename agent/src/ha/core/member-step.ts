/**
 * Decides a member's next action on its own mysqld, from the cluster log and its local state. Each
 * step is idempotent. The member's main loop performs one step and then asks for the next.
 */
import type { MemberState } from '@radondb/api';
import {
  type ClusterState,
  currentPrimaryTerm,
  isReader,
  type PrimaryTerm,
} from './cluster-log.ts';
import { isMigrating, isStandby, peerOf, upstreamOf } from './site.ts';

export interface MemberView {
  readonly self: string;
  readonly state: ClusterState;
  /** False after a restart until the log has caught up with a leader's commit (X7, X8). */
  readonly caughtUp: boolean;
  /** The highest promised epoch that is stored on disk. */
  readonly promise: number;
  readonly server: 'down' | 'starting' | 'up';
  readonly hasData: boolean;
  /** The cluster has never opened, so an empty disk may be initialized instead of cloned. */
  readonly mayInitialise: boolean;
  /**
   * The epoch in which mysqld was made writable, stored on disk until it switches over or has
   * restarted. Such a mysqld stays down at boot (I9), and is killed before it rejoins (X1).
   */
  readonly inService: number | null;
  /** The epoch that the running mysqld was promoted for. Its exit clears this (I9). */
  readonly prepared: number | null;
  /** The epoch in which this member is accepting clients. */
  readonly serving: number | null;
  /** The epoch in which mysqld was told to accept clients, until they are verifiably blocked. */
  readonly mayHaveClients: number | null;
  /** The epoch whose primary the running mysqld replicates from. */
  readonly following: number | null;
  /** It replicates with the wrong acknowledgement setting (I2, I12) or replication delay. */
  readonly hasWrongReplicaSettings: boolean;
  /** Epoch that this member was elected for and cannot open. */
  readonly refused: number | null;
  readonly leaseValid: boolean;
  /** Clients may read here. */
  readonly readable: boolean;
  /** The latest epoch in which it may have acknowledged data that it lost; null if intact (I8). */
  readonly amnesiaSinceEpoch: number | null;
  /** Why the data must be replaced: it has void transactions, or replication cannot catch up. */
  readonly reseed: string | null;
  /** Why its rows may not match its GTIDs. It acknowledges, but serves no reads until cloned. */
  readonly unsound: string | null;
  /** It is a former primary that has not restarted, so a rewind may make a clone unnecessary. */
  readonly mayRewind: boolean;
  /** The elected member reports a backlog that delays its promotion. */
  readonly isElectedBehind?: boolean;
  /** Milliseconds since the current phase was applied. */
  readonly phaseForMs: number;
}

export type MemberStep =
  | { readonly do: 'promise'; readonly epoch: number }
  | { readonly do: 'fence'; readonly why: string }
  | { readonly do: 'kill'; readonly why: string }
  | { readonly do: 'initialise' }
  | { readonly do: 'start' }
  | { readonly do: 'refuse'; readonly epoch: number; readonly why: string }
  | { readonly do: 'promote'; readonly primaryTerm: PrimaryTerm }
  | { readonly do: 'lead'; readonly primaryTerm: PrimaryTerm }
  | { readonly do: 'propose-open'; readonly epoch: number }
  | { readonly do: 'let-clients-in'; readonly epoch: number }
  | { readonly do: 'follow'; readonly primaryTerm: PrimaryTerm }
  | { readonly do: 'become-whole'; readonly primaryTerm: PrimaryTerm }
  | { readonly do: 'open-for-reads'; readonly primaryTerm: PrimaryTerm }
  | { readonly do: 'rewind'; readonly primaryTerm: PrimaryTerm; readonly why: string }
  | { readonly do: 'reseed'; readonly primaryTerm: PrimaryTerm; readonly why: string }
  | { readonly do: 'rest'; readonly state: MemberState; readonly why: string };

/** Cloning starts before `open` only after this wait, when the barrier may need this member. */
export const CLONE_BEFORE_OPEN_MS = 5_000;

/**
 * How long a stopped member delays its start during a promotion. The start would finish later
 * anyway, and competes for CPU and disk on a shared machine. The wait is short because the barrier
 * may need this member's acknowledgement if another voter is down. There is none if the elected
 * member has a backlog, because this member may then be ready first.
 */
export const START_AFTER_ELECT_MS = 500;

export function nextMemberStep(view: MemberView): MemberStep {
  const { state } = view;
  if (state.epoch > view.promise && view.caughtUp) return { do: 'promise', epoch: state.epoch };
  // Not `serving`: a switchover or fence clears that even if it fails to disconnect the clients.
  if (view.mayHaveClients !== null && !view.leaseValid) {
    return { do: 'fence', why: 'the primary lost contact with the quorum' };
  }
  if (!view.hasData) return withoutData(view);
  if (!view.caughtUp) return closedUntilCaughtUp(view);
  const current = currentPrimaryTerm(state);
  if (current === null) return betweenEpochs(view);
  if (view.promise > state.epoch)
    return rest('closed', `waiting for the cluster log to reach epoch ${view.promise}`);
  if (current.primary !== view.self) return asReplica(view, current);
  return isStandby(state) ? asLead(view, current) : asPrimary(view, current);
}

function withoutData(view: MemberView): MemberStep {
  // Catch up first, so that a wiped disk is not mistaken for one that never had data (I8).
  if (view.mayInitialise) {
    if (view.caughtUp) return { do: 'initialise' };
    return rest('starting', 'waiting for the other members before initializing mysqld');
  }
  const current = currentPrimaryTerm(view.state);
  if (!view.caughtUp || current === null)
    return rest('down', 'no data; waiting for a primary to clone from');
  if (current.primary === view.self) {
    if (isStandby(view.state)) return asLead(view, current);
    return view.refused === view.state.epoch
      ? rest('failed', 'elected without data')
      : { do: 'refuse', epoch: view.state.epoch, why: 'its data directory is missing' };
  }
  if (!mayClone(view))
    return rest('down', 'no data; waiting for the primary to become available for a clone');
  return { do: 'reseed', primaryTerm: current, why: 'no data on this disk' };
}

/** A lead needs no acknowledgement to open. */
function mayClone({ state, phaseForMs }: MemberView): boolean {
  return state.phase === 'open' || (phaseForMs > CLONE_BEFORE_OPEN_MS && !isStandby(state));
}

function closedUntilCaughtUp(view: MemberView): MemberStep {
  if (view.inService !== null) {
    if (view.server !== 'down')
      return { do: 'kill', why: 'was primary of an earlier epoch without a switchover' };
    return rest('down', 'was primary; mysqld stays down until a primary is elected');
  }
  if (view.server === 'down') return { do: 'start' };
  return rest('closed', 'waiting for the cluster log: no raft leader yet');
}

function betweenEpochs(view: MemberView): MemberStep {
  const why =
    view.state.phase === 'none'
      ? 'waiting for the first election'
      : `electing the primary of epoch ${view.promise}`;
  if (view.inService !== null)
    return rest('down', `was primary of epoch ${view.inService}; ${why}`);
  if (view.server === 'down') return { do: 'start' };
  return rest('closed', why);
}

function asPrimary(view: MemberView, current: PrimaryTerm): MemberStep {
  const { epoch } = current;
  if (view.refused === epoch)
    return rest('failed', `promotion failed in epoch ${epoch}; another election follows`);
  if (view.state.phase === 'elected') {
    if (view.prepared === epoch) return { do: 'propose-open', epoch };
    if (view.inService === epoch) {
      return { do: 'refuse', epoch, why: 'its mysqld or agent exited during promotion' };
    }
    return { do: 'promote', primaryTerm: current };
  }
  if (view.prepared !== epoch)
    return rest('down', `its mysqld exited in epoch ${epoch}; another election follows`);
  if (view.serving === epoch) return rest('primary', `primary of epoch ${epoch}`);
  if (view.leaseValid) return { do: 'let-clients-in', epoch };
  return rest('fenced', 'the primary lost contact with the quorum; clients are blocked for now');
}

/** D1: a lead is a replica of the other site, and is never made writable. */
function asLead(view: MemberView, current: PrimaryTerm): MemberStep {
  const { epoch } = current;
  const { state } = view;
  if (view.refused === epoch)
    return rest('failed', `cannot be the lead in epoch ${epoch}; another election follows`);
  if (view.inService !== null && view.server !== 'down')
    return { do: 'kill', why: `was primary of epoch ${view.inService} without a switchover` };
  const hasUpstream = upstreamOf(state) !== null;
  const why = view.hasData ? view.reseed : 'no data on this disk';
  // M4: the log has dropped the verification only if this lead was elected without data.
  const mayCopy = !isMigrating(state) || (current.base === '' && state.phase === 'elected');
  if (why !== null)
    return hasUpstream && mayCopy
      ? { do: 'reseed', primaryTerm: current, why }
      : { do: 'refuse', epoch, why };
  if (view.following !== epoch || view.server !== 'up')
    return { do: 'follow', primaryTerm: current };
  if (view.prepared !== epoch) return { do: 'lead', primaryTerm: current };
  if (state.phase === 'elected') return { do: 'propose-open', epoch };
  if (view.amnesiaSinceEpoch !== null) return { do: 'become-whole', primaryTerm: current };
  if (!view.readable) return { do: 'open-for-reads', primaryTerm: current };
  const peer = peerOf(state);
  return rest('following', `${hasUpstream ? '' : 'not '}replicating from ${peer}`);
}

function asReplica(view: MemberView, current: PrimaryTerm): MemberStep {
  const { epoch } = current;
  if (view.inService !== null && view.server !== 'down') {
    return { do: 'kill', why: `was primary of epoch ${view.inService} without a switchover` };
  }
  if (view.reseed !== null) {
    // Rewind before any start, which would commit the prepared transactions. It removes nothing of
    // base(e), so it need not wait for `open`.
    if (view.mayRewind && view.server === 'down')
      return { do: 'rewind', primaryTerm: current, why: view.reseed };
    if (mayClone(view)) return { do: 'reseed', primaryTerm: current, why: view.reseed };
    return rest('closed', `${view.reseed}; will clone when the primary is available`);
  }
  const othersSuffice = view.state.config.voters.length > 2;
  if (
    view.server === 'down' &&
    view.state.phase === 'elected' &&
    view.phaseForMs < START_AFTER_ELECT_MS &&
    othersSuffice &&
    view.isElectedBehind !== true
  ) {
    return rest('down', `will start when ${current.primary} is the primary of epoch ${epoch}`);
  }
  if (view.following !== epoch || view.server !== 'up' || view.hasWrongReplicaSettings) {
    return { do: 'follow', primaryTerm: current };
  }
  // A reader never acknowledges, so it need not be intact. A delayed one would take hours.
  const lost = isReader(view.state, view.self) ? null : view.amnesiaSinceEpoch;
  // A later epoch's base suffices before `open`. If it never opens, this disk must count (X4).
  if (lost !== null && (view.state.phase === 'open' || epoch > lost))
    return { do: 'become-whole', primaryTerm: current };
  if (view.state.phase !== 'open') {
    return rest(
      'following',
      `replicating from ${current.primary}, which is being promoted for epoch ${epoch}`,
    );
  }
  if (view.unsound !== null)
    return rest('catching-up', `${view.unsound}; will be rebuilt when no write depends on it`);
  if (!view.readable) return { do: 'open-for-reads', primaryTerm: current };
  return rest('following', `replicating from ${current.primary}`);
}

function rest(state: MemberState, why: string): MemberStep {
  return { do: 'rest', state, why };
}
