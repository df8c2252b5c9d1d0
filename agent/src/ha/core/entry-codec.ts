/** Encodes cluster log entries and snapshots as JSON with a format version. */
import type { Capability } from '@radondb/api/agent-protocol';
import type { ClusterEntry, ClusterState } from './cluster-log.ts';

const VERSION = 1;
/** For data with a `site`. An older agent would ignore the field and make a standby writable. */
const SITES_VERSION = 2;
/** A snapshot with `readOnly`, which an older agent would ignore too. */
const READ_ONLY_VERSION = 3;

/** What a member needs to read each kind of entry. A new kind needs a new capability. */
export const ENTRY_CAPABILITIES: Readonly<Record<ClusterEntry['kind'], Capability>> = {
  found: 'cluster-log-v1',
  revoke: 'cluster-log-v1',
  elect: 'cluster-log-v1',
  open: 'cluster-log-v1',
  members: 'cluster-log-v1',
  settings: 'cluster-log-v1',
  site: 'cluster-log-v2',
  'read-only': 'read-only-v1',
  'no-ops': 'no-ops-v1',
};

/** This agent cannot read the log. It must stop, because skipping an entry misses a decision. */
export class ClusterLogFormatError extends Error {
  override readonly name = 'ClusterLogFormatError';
  readonly code = 'CLUSTER_LOG_FORMAT';
}

export function encodeEntry(entry: ClusterEntry): Uint8Array {
  const v = 'site' in entry ? SITES_VERSION : VERSION;
  return new TextEncoder().encode(JSON.stringify({ v, entry }));
}

/** @throws ClusterLogFormatError */
export function decodeEntry(data: Uint8Array): ClusterEntry {
  const value = decode(data) as { entry?: { kind?: unknown } };
  const kind = value.entry?.kind;
  if (typeof kind !== 'string' || !Object.hasOwn(ENTRY_CAPABILITIES, kind)) {
    throw new ClusterLogFormatError(
      `unknown entry kind ${JSON.stringify(kind)} in the cluster log`,
    );
  }
  return value.entry as ClusterEntry;
}

export function encodeState(state: ClusterState): Uint8Array {
  const v = state.readOnly ? READ_ONLY_VERSION : state.site ? SITES_VERSION : VERSION;
  return new TextEncoder().encode(JSON.stringify({ v, state }));
}

/** @throws ClusterLogFormatError */
export function decodeState(data: Uint8Array): ClusterState {
  const value = decode(data) as { state?: ClusterState };
  if (typeof value.state?.epoch !== 'number') {
    throw new ClusterLogFormatError('the cluster log snapshot has no state');
  }
  const { settings } = value.state as { settings?: ClusterState['settings'] };
  // Older snapshots have no `settings`, or no `readers` in them.
  return {
    ...value.state,
    settings: settings ? { ...settings, readers: settings.readers ?? [] } : null,
  };
}

function decode(data: Uint8Array): unknown {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(data));
  } catch (cause) {
    throw new ClusterLogFormatError('a cluster log entry is not JSON', { cause });
  }
  const version = (value as { v?: unknown } | null)?.v;
  if (version !== VERSION && version !== SITES_VERSION && version !== READ_ONLY_VERSION) {
    throw new ClusterLogFormatError(
      `cluster log has format ${String(version)}; this agent reads ${READ_ONLY_VERSION}: start the newer version again`,
    );
  }
  return value;
}
