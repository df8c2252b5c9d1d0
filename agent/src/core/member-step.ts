/**
 * What a member does next with its own mysqld, from the cluster log and what it knows about itself. Pure; one step at a
 * time, each idempotent; the shell (agent/src/member/member.ts) performs it and asks again.
 */
import type { MemberState } from '@radondb/api';
import {
  type ClusterState,
  currentPrimaryship,
  isReader,
  type Primaryship,
} from './cluster-log.ts';
import { isMigrating, isStandby, peerOf, upstreamOf } from './site.ts';

export interface MemberView {
  readonly self: string;
  readonly state: ClusterState;
  /** False after a restart until the log has caught up with a leader's commit (X7, X8). */
  readonly caughtUp: boolean;
  /** Highest epoch promised, as on disk. */
  readonly promise: number;
  readonly server: 'down' | 'starting' | 'up';
  readonly hasData: boolean;
  /** An empty disk may be initialised rather than cloned: the cluster has never been open. */
  readonly mayInitialise: boolean;
  /**
   * The epoch for which this disk's mysqld was made writable and has not been handed over or put back to following since;
   * as on disk. Its mysqld stays down at boot (I9), and is SIGKILLed before anything else if it is up (X1).
   */
  readonly inService: number | null;
  /** Epoch prepared by the mysqld that runs now; null once that exited (I9: an exit ends the epoch). */
  readonly prepared: number | null;
  /** Epoch for which clients are let in now. */
  readonly serving: number | null;
  /** Epoch for which clients may still be in, or in already: mysqld was told to open, and has not proved since that they are out. */
  readonly mayHaveClients: number | null;
  /** Epoch whose primary this member follows with the mysqld that runs now. */
  readonly following: number | null;
  /** It follows, and acknowledges though it may not, or does not though it may (I2, I12); or applies later or sooner than it should. */
  readonly followsWrongly: boolean;
  /** Epoch that this member was elected for and cannot open. */
  readonly refused: number | null;
  readonly leaseValid: boolean;
  /** Clients may read here. */
  readonly readable: boolean;
  /** The highest epoch in which this disk can have acknowledged what it lacks now; null when it is whole (I8). */
  readonly amnesiaSinceEpoch: number | null;
  /** Void content was found, or replication can never catch up: only a clone helps. Says why. */
  readonly reseed: string | null;
  /** Its rows may not be what its GTIDs say: it receives and acknowledges, and nobody reads here until it is cloned. */
  readonly unsound: string | null;
  /** The void content stands in the files of a former primary that has not been started since: it may be undone without a clone. */
  readonly mayRewind: boolean;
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
  | { readonly do: 'promote'; readonly primaryship: Primaryship }
  | { readonly do: 'lead'; readonly primaryship: Primaryship }
  | { readonly do: 'propose-open'; readonly epoch: number }
  | { readonly do: 'let-clients-in'; readonly epoch: number }
  | { readonly do: 'follow'; readonly primaryship: Primaryship }
  | { readonly do: 'become-whole'; readonly primaryship: Primaryship }
  | { readonly do: 'open-for-reads'; readonly primaryship: Primaryship }
  | { readonly do: 'rewind'; readonly primaryship: Primaryship; readonly why: string }
  | { readonly do: 'reseed'; readonly primaryship: Primaryship; readonly why: string }
  | { readonly do: 'rest'; readonly state: MemberState; readonly why: string };

/** A clone before `open` is for the case that `open` cannot gather W without it; give the others this long first. */
export const CLONE_BEFORE_OPEN_MS = 5_000;

/**
 * A former primary that is down does not start beside the elected's preparations: starting takes longer than they do, and where members share
 * a machine it takes their processor and disk. Not longer than this: with another voter away, its acknowledgement may be the one that is missing.
 */
export const START_AFTER_ELECT_MS = 500;

export function nextMemberStep(view: MemberView): MemberStep {
  const { state } = view;
  if (state.epoch > view.promise && view.caughtUp) return { do: 'promise', epoch: state.epoch };
  // Not `serving`: a switchover or a fence that could not shut clients out has ended that, and they read on.
  if (view.mayHaveClients !== null && !view.leaseValid) {
    return { do: 'fence', why: 'the primary lost contact with the quorum' };
  }
  if (!view.hasData) return withoutData(view);
  if (!view.caughtUp) return closedUntilCaughtUp(view);
  const current = currentPrimaryship(state);
  if (current === null) return betweenEpochs(view);
  if (view.promise > state.epoch)
    return rest('closed', `waiting for the cluster log to reach epoch ${view.promise}`);
  if (current.primary !== view.self) return asReplica(view, current);
  return isStandby(state) ? asLead(view, current) : asPrimary(view, current);
}

function withoutData(view: MemberView): MemberStep {
  // Only when the log is known: a disk wiped later must not pass for one that never held anything (I8).
  if (view.mayInitialise) {
    if (view.caughtUp) return { do: 'initialise' };
    return rest('starting', 'waiting for the other members before initializing mysqld');
  }
  const current = currentPrimaryship(view.state);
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
  return { do: 'reseed', primaryship: current, why: 'no data on this disk' };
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

function asPrimary(view: MemberView, current: Primaryship): MemberStep {
  const { epoch } = current;
  if (view.refused === epoch)
    return rest('failed', `promotion failed in epoch ${epoch}; another election follows`);
  if (view.state.phase === 'elected') {
    if (view.prepared === epoch) return { do: 'propose-open', epoch };
    if (view.inService === epoch) {
      return { do: 'refuse', epoch, why: 'its mysqld or agent exited during promotion' };
    }
    return { do: 'promote', primaryship: current };
  }
  if (view.prepared !== epoch)
    return rest('down', `its mysqld exited in epoch ${epoch}; another election follows`);
  if (view.serving === epoch) return rest('primary', `primary of epoch ${epoch}`);
  if (view.leaseValid) return { do: 'let-clients-in', epoch };
  return rest('fenced', 'the primary lost contact with the quorum; clients are blocked for now');
}

/** D1: a lead is a replica of the other site, and is never made writable. */
function asLead(view: MemberView, current: Primaryship): MemberStep {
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
      ? { do: 'reseed', primaryship: current, why }
      : { do: 'refuse', epoch, why };
  if (view.following !== epoch || view.server !== 'up')
    return { do: 'follow', primaryship: current };
  if (view.prepared !== epoch) return { do: 'lead', primaryship: current };
  if (state.phase === 'elected') return { do: 'propose-open', epoch };
  if (view.amnesiaSinceEpoch !== null) return { do: 'become-whole', primaryship: current };
  if (!view.readable) return { do: 'open-for-reads', primaryship: current };
  const peer = peerOf(state);
  return rest('following', `${hasUpstream ? '' : 'not '}replicating from ${peer}`);
}

function asReplica(view: MemberView, current: Primaryship): MemberStep {
  const { epoch } = current;
  if (view.inService !== null && view.server !== 'down') {
    return { do: 'kill', why: `was primary of epoch ${view.inService} without a switchover` };
  }
  if (view.reseed !== null) {
    // Now or never: any start would commit what is only prepared. Nothing that base has is touched, so `open` need not be waited for.
    if (view.mayRewind && view.server === 'down')
      return { do: 'rewind', primaryship: current, why: view.reseed };
    if (mayClone(view)) return { do: 'reseed', primaryship: current, why: view.reseed };
    return rest('closed', `${view.reseed}; will clone when the primary is available`);
  }
  const othersSuffice = view.state.config.voters.length > 2;
  if (
    view.server === 'down' &&
    view.state.phase === 'elected' &&
    view.phaseForMs < START_AFTER_ELECT_MS &&
    othersSuffice
  ) {
    return rest('down', `will start when ${current.primary} is the primary of epoch ${epoch}`);
  }
  if (view.following !== epoch || view.server !== 'up' || view.followsWrongly) {
    return { do: 'follow', primaryship: current };
  }
  // A reader acknowledges nothing, so it has nothing to be whole again for; one that is delayed would be hours on its way.
  const lost = isReader(view.state, view.self) ? null : view.amnesiaSinceEpoch;
  // By base(e) of a later epoch also before `open`: it may never open, and then this disk counts (X4).
  if (lost !== null && (view.state.phase === 'open' || epoch > lost))
    return { do: 'become-whole', primaryship: current };
  if (view.state.phase !== 'open') {
    return rest(
      'following',
      `replicating from ${current.primary}, which is being promoted for epoch ${epoch}`,
    );
  }
  if (view.unsound !== null)
    return rest('catching-up', `${view.unsound}; will be rebuilt when no write depends on it`);
  if (!view.readable) return { do: 'open-for-reads', primaryship: current };
  return rest('following', `replicating from ${current.primary}`);
}

function rest(state: MemberState, why: string): MemberStep {
  return { do: 'rest', state, why };
}
