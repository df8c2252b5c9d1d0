/**
 * Parses and builds Lease objects, and decides when a lease can be acquired. The wall-clock times
 * in a Lease are informational: expiry is measured on the local monotonic clock.
 */
import {
  apiVersionOf,
  type KubeObject,
  type ObjectName,
  type ObjectToWrite,
} from '../kube-object.ts';
import { LEASES } from '../resources.ts';

export interface LeaseRecord {
  readonly resourceVersion: string;
  /** Empty if the lease has been released. */
  readonly holder: string;
  readonly durationMs: number;
  /** How often the holder has changed. */
  readonly transitions: number;
  readonly acquireTime: string | null;
  readonly renewTime: string | null;
  /** The UID and the serialized spec, used to detect any change to the lease. */
  readonly fingerprint: string;
}

/** A record, and since when (monotonic) it has been seen unchanged. */
export interface Observation {
  readonly record: LeaseRecord;
  readonly since: number;
}

export type LeaseStep =
  | { readonly kind: 'acquire' }
  /** Another candidate holds the lease, and it has not expired. */
  | { readonly kind: 'wait'; readonly holder: string };

/**
 * A lease without a valid duration, for example after a manual edit, expires after `fallbackMs`.
 */
export function parseLease(object: KubeObject, fallbackMs: number): LeaseRecord {
  const spec = (object['spec'] ?? {}) as Readonly<Record<string, unknown>>;
  const seconds = spec['leaseDurationSeconds'];
  return {
    resourceVersion: object.metadata.resourceVersion,
    holder: typeof spec['holderIdentity'] === 'string' ? spec['holderIdentity'] : '',
    durationMs: typeof seconds === 'number' && seconds > 0 ? seconds * 1000 : fallbackMs,
    transitions: typeof spec['leaseTransitions'] === 'number' ? spec['leaseTransitions'] : 0,
    acquireTime: typeof spec['acquireTime'] === 'string' ? spec['acquireTime'] : null,
    renewTime: typeof spec['renewTime'] === 'string' ? spec['renewTime'] : null,
    fingerprint: `${object.metadata.uid} ${JSON.stringify(spec)}`,
  };
}

/** Read `now` after the response has arrived, so that the lease's age is never overestimated. */
export function observe(
  previous: Observation | null,
  record: LeaseRecord,
  now: number,
): Observation {
  const isUnchanged = previous?.record.fingerprint === record.fingerprint;
  return { record, since: isUnchanged ? previous.since : now };
}

/** Decides a candidate's next step. It can reacquire its own lease from an earlier term at once. */
export function nextLeaseStep(seen: Observation, identity: string, now: number): LeaseStep {
  const { holder, durationMs } = seen.record;
  if (holder === '' || holder === identity) return { kind: 'acquire' };
  return now - seen.since >= durationMs ? { kind: 'acquire' } : { kind: 'wait', holder };
}

export interface LeaseToWrite {
  readonly name: ObjectName;
  /** Empty to release. */
  readonly identity: string;
  readonly durationMs: number;
  /** The wall-clock time, which is only informational. */
  readonly time: Date;
  /** The record to replace, or null to create the lease. */
  readonly replaces: LeaseRecord | null;
}

export function leaseObject(lease: LeaseToWrite): ObjectToWrite {
  const { name, identity, replaces } = lease;
  const time = microTime(lease.time);
  const isNewHolder = replaces === null || replaces.holder !== identity;
  const isHandover = isNewHolder && identity !== '' && replaces !== null;
  return {
    apiVersion: apiVersionOf(LEASES),
    kind: LEASES.kind,
    metadata: {
      ...name,
      ...(replaces === null ? {} : { resourceVersion: replaces.resourceVersion }),
    },
    spec: {
      holderIdentity: identity,
      leaseDurationSeconds: Math.max(1, Math.ceil(lease.durationMs / 1000)),
      acquireTime: isNewHolder ? time : (replaces.acquireTime ?? time),
      renewTime: renewTimeAfter(replaces?.renewTime ?? null, time),
      leaseTransitions: (replaces?.transitions ?? 0) + (isHandover ? 1 : 0),
    },
  };
}

/**
 * Other candidates detect a renewal only by a change of `renewTime`. If the time repeated, after a
 * quick renewal or a clock step, they would consider a live leader dead. The microsecond digits,
 * which a Date lacks, therefore count the renewals.
 */
function renewTimeAfter(previous: string | null, time: string): string {
  const counted = /\.\d{3}(\d{3})Z$/.exec(previous ?? '')?.[1];
  if (counted === undefined) return time;
  const next = (Number(counted) + 1) % 1000;
  return time.replace('000Z', `${String(next).padStart(3, '0')}Z`);
}

/** MicroTime has six decimals; a Date has three. */
function microTime(time: Date): string {
  return time.toISOString().replace('Z', '000Z');
}
