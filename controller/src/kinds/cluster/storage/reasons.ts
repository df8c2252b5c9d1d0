export const STORAGE_REASONS = Object.freeze({
  // VolumesExpanded, from the most to the least urgent.
  notSupported: 'ExpansionNotSupported',
  quota: 'QuotaExceeded',
  refused: 'ExpansionRefused',
  infeasible: 'ExpansionInfeasible',
  maximum: 'MaximumSizeReached',
  failing: 'ExpansionFailing',
  coolDown: 'ExpansionCoolDown',
  usageUnknown: 'VolumeUsageUnknown',
  fileSystem: 'FileSystemResizePending',
  expanding: 'Expanding',
  // VolumesReplaced
  doesNotFit: 'DataDoesNotFit',
  tooManyVoters: 'TooManyVoters',
  waiting: 'ReplacementWaits',
  replacing: 'ReplacingVolumes',
  // LostMembersReplaced
  nodeGone: 'NodeGone',
  blocked: 'RepairBlocked',
  nodeUnknown: 'NodeUnknown',
});

export type StorageReason = (typeof STORAGE_REASONS)[keyof typeof STORAGE_REASONS];

/** The reason and the message of one of the conditions. */
export interface Notice {
  readonly reason: StorageReason;
  readonly message: string;
  /** The spec cannot be fulfilled without the user, so the cluster is also Stalled. */
  readonly stalls?: boolean;
}
