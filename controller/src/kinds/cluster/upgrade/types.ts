import type { UpgradeCheck } from '@radondb/api/agent-protocol';
import type { UpgradeStatus } from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';

export interface UpgradeObservation {
  /** The finished checks by member. A member whose check is still running is absent. */
  readonly checks: ReadonlyMap<string, UpgradeCheck | Error>;
  /** The Backup that `status.upgrade.backup` names, once it exists. */
  readonly backup?: KubeObject;
}

/** What an upgrade does now. */
export interface Step extends Pick<UpgradeStatus, 'phase' | 'message' | 'findings' | 'backup'> {
  /** The series in the pod template. */
  readonly template: string;
  /** The members that the rolling restart may restart. Absent: all. */
  readonly restartable?: readonly string[];
}
