/**
 * The annotations of a MysqlCluster that request planned operations. A user needs only permission
 * to patch the object, and no access to the cluster's keys. The controller runs each ID once and
 * reports the result in `status.operations`. See docs/reference/annotations.md.
 */
export const OPERATION_ANNOTATIONS = Object.freeze({
  /** `ID [to=MEMBER] [timeout=DURATION]`: switches over to another primary. */
  switchover: 'radondb.com/switchover',
  /**
   * `ID`, which can be any text: a rolling restart, with a switchover before the primary restarts.
   */
  restart: 'radondb.com/restart',
  /** `ID member=MEMBER`: restarts one member. A primary switches over first. */
  restartMember: 'radondb.com/restart-member',
  /** `ID member=MEMBER`: replaces a replica's data with a clone. */
  rebuild: 'radondb.com/rebuild',
  /**
   * `ID member=MEMBER`: restarts the cluster from one member's data after the majority is
   * permanently lost. Writes that only the lost members had are lost.
   */
  recover: 'radondb.com/recover',
  /** `ID`: the elected replica applies its relay log in spite of row conflicts. */
  forceApply: 'radondb.com/force-apply',
  /** `ID`: the pending changes are applied without waiting for the maintenance window. */
  maintenance: 'radondb.com/maintenance',
  /** `ID [load=PERCENT]`: the rows of the replicas are compared with those of the primary. */
  verify: 'radondb.com/verify',
  /** `ID [overlap=DURATION]`: the operator's CA is replaced without a restart. */
  rotateCa: 'radondb.com/rotate-ca',
  /** `ID`: the application account gets a new password. */
  rotateCredentials: 'radondb.com/rotate-credentials',
  /**
   * `MEMBER,MEMBER`: while they are listed, these replicas block clients and cannot be promoted.
   */
  fencedMembers: 'radondb.com/fenced-members',
});

/** How many requests `status.operations` keeps. An ID that is still listed does not run again. */
export const REMEMBERED_OPERATIONS = 16;
/** The timeout of a switchover whose request has none. */
export const DEFAULT_SWITCHOVER_MS = 10_000;
/** Long enough for the kubelet to update the CA bundle in the pods of applications. */
export const DEFAULT_CA_OVERLAP_MS = 300_000;
