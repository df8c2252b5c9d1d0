/** What RadonDB's clusters have and ours have not (yet): why, and what to do instead. Keys are the first words of a field's path, the longest one counts. */
const BACKUPS = 'backups are taken by Jobs, which spec.backup.job of the MysqlCluster configures';
const S3 =
  'set spec.backup.store.s3 of the MysqlCluster: copy s3-bucket and s3-endpoint from that Secret, and put its keys into a Secret as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';
const NFS =
  'create a ReadWriteMany PersistentVolumeClaim for that export, and name it in spec.backup.store.volume of the MysqlCluster';
const KEEP = 'spec.keep of a BackupSchedule decides what is kept; a single Backup never expires';
const DONOR = 'the operator chooses a healthy replica for each backup';
const OLD_BACKUP =
  "RadonDB's XtraBackup files cannot be restored here: restore them with RadonDB, and load a dump";
const OWN_CERTIFICATE =
  'the operator issues and renews certificates. To use your own, reissue it for the names of the new Services and set spec.tls.secretName';
const MOVE =
  'data is not taken over from another server by this version: make the new cluster, and load a dump into it';
const IMAGES =
  'this operator brings its own agent in place of sidecars; spec.mysql.image names the image of MySQL';
const ELECTION = 'Xenon is not used: the agents elect the primary and need no configuration';
const LOGS =
  'logs go to standard output without sidecars: switch them on with spec.logs.slow.enabled and spec.logs.audit.enabled (docs/guides/logs.md)';
const ROOT =
  'there is no root to log in as: accounts are declared as MysqlUser, without administrators';
const METRICS = 'every member serves metrics on port 9104 (/metrics) without an exporter';

const LEFT_BEHIND: Readonly<Record<string, string>> = Object.freeze({
  readonlys:
    'readers follow the primary, are placed as the other members are, and are read from through the Service NAME-replicas',
  lag: 'spec.ha.maxLag sets the lag at which a replica stops serving reads',
  minAvailable:
    'the operator manages the PodDisruptionBudget and allows at most one unavailable member',
  'mysqlOpts.image': IMAGES,
  'mysqlOpts.rootPassword': ROOT,
  'mysqlOpts.rootHost': ROOT,
  'mysqlOpts.initTokuDB':
    'TokuDB is no part of MySQL: convert its tables to InnoDB before the dump',
  'mysqlOpts.mysqlConfTemplate':
    'settings are in spec.mysql.config, and files are not read: copy the ones you need by hand; they are checked when you apply',
  'mysqlOpts.logfilePVC': LOGS,
  xenonOpts: ELECTION,
  'xenonOpts.image': IMAGES,
  'xenonOpts.resources':
    'the agent runs in the container of MySQL and needs about 128Mi of its memory',
  'xenonOpts.enableAutoRebuild':
    'a member with unusable data is rebuilt automatically; transactions that only it had are saved first',
  enableAutoRebuild:
    'a member with unusable data is rebuilt automatically; transactions that only it had are saved first',
  metricsOpts: METRICS,
  monitoringSpec: METRICS,
  'podPolicy.imagePullPolicy':
    'the Kubernetes default applies: Always for :latest, otherwise IfNotPresent',
  imagePullPolicy: 'the Kubernetes default applies: Always for :latest, otherwise IfNotPresent',
  'podPolicy.schedulerName': 'it cannot be set: use affinity and topologySpreadConstraints instead',
  'podPolicy.extraResources': IMAGES,
  'podPolicy.sidecarImage': IMAGES,
  'podPolicy.busyboxImage': IMAGES,
  'podPolicy.slowLogTail': LOGS,
  'podPolicy.auditLogTail': LOGS,
  logOpts: LOGS,
  image: IMAGES,
  backupOpts: BACKUPS,
  backupSecretName: S3,
  'backupops.s3': S3,
  nfsServerAddress: NFS,
  'backupops.nfs': NFS,
  'backupops.host': DONOR,
  hostName: DONOR,
  backupScheduleJobsHistoryLimit: KEEP,
  historyLimit: KEEP,
  'manual.backupRetention': KEEP,
  'schedule.jobhistoryLimit': KEEP,
  restoreFrom: OLD_BACKUP,
  restorePoint: OLD_BACKUP,
  'dataSource.S3backup': OLD_BACKUP,
  'dataSource.Nfsbackup': OLD_BACKUP,
  'dataSource.restorePoint': OLD_BACKUP,
  'dataSource.remote': MOVE,
  sourceConfig: MOVE,
  remoteCluster: MOVE,
  standby:
    'a cluster cannot follow another one in this version (RadonDB itself never used this field)',
  tlsSecretName: OWN_CERTIFICATE,
  customTLSSecret: OWN_CERTIFICATE,
  leaderAsfollower: 'NAME-replicas selects only replicas; NAME-any selects all members',
  serverIDOffset:
    'server ids are derived from the identity of the cluster: no two clusters share one',
  'mysqlConfig.configMapName':
    'settings are in spec.mysql.config, and files are not read: copy the ones you need by hand; they are checked when you apply',
});

/** @param path of a field that holds a value. @returns null when RadonDB has no such field */
export function whyLeftBehind(path: string): string | null {
  const [longest] = Object.keys(LEFT_BEHIND)
    .filter((key) => path === key || path.startsWith(`${key}.`))
    .toSorted((a, b) => b.length - a.length);
  return longest === undefined ? null : (LEFT_BEHIND[longest] ?? null);
}
