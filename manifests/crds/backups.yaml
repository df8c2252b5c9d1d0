# Generated from lib/api/src/v1 by npm run generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: backups.radondb.com
  labels:
    app.kubernetes.io/name: radondb-mysql
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  group: radondb.com
  names:
    kind: Backup
    listKind: BackupList
    plural: backups
    singular: backup
    shortNames:
      - mybk
    categories:
      - radondb
      - all
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: Reason of the Ready condition.
        - name: Cluster
          type: string
          jsonPath: .spec.clusterRef.name
          description: Name of the MysqlCluster.
        - name: Consistent-At
          type: string
          jsonPath: .status.consistentAt
          description: The time that the backup restores to.
        - name: Bytes
          type: integer
          jsonPath: .status.storedBytes
          description: Size in the store.
        - name: Verification
          type: string
          jsonPath: .status.verification.outcome
          description: Result of the last verification.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Creation time.
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          description: Message of the Ready condition.
          priority: 1
      selectableFields:
        - jsonPath: .spec.clusterRef.name
      schema:
        openAPIV3Schema:
          type: object
          required:
            - spec
          description: One full backup of a MysqlCluster, in the cluster's store.
          properties:
            apiVersion:
              type: string
              description: "Group and version of the kind: radondb.com/v1."
            kind:
              type: string
              description: Kind of the object.
            metadata:
              type: object
              properties:
                name:
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                  maxLength: 253
                  description: Name of the object.
            spec:
              type: object
              required:
                - clusterRef
              description: The backup to take.
              properties:
                clusterRef:
                  type: object
                  required:
                    - name
                  description: A cluster in the same namespace. Immutable.
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: "cannot be changed: restore the previous value, and create another object for the other cluster"
                      reason: FieldValueForbidden
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 40
                      description: Name of the MysqlCluster.
                      x-kubernetes-validations:
                        - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                          message: 'must be the name of a MysqlCluster: lower case letters, digits and "-", at most 40'
                snapshot:
                  type: object
                  description: Takes a VolumeSnapshot of a replica's volume instead of copying its data to the store. Snapshots do not replace backups in the store.
                  properties:
                    className:
                      type: string
                      maxLength: 253
                      description: Name of the VolumeSnapshotClass. Defaults to the CSI driver's default class.
                      x-kubernetes-validations:
                        - rule: self.matches("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")
                          message: must be lower case letters, digits, "-" and "."
                verify:
                  type: boolean
                  default: true
                  description: Whether the backup is restored from the store, with the archive, and its tables are checked.
                reclaimPolicy:
                  enum:
                    - Retain
                    - Delete
                  type: string
                  default: Retain
                  description: Whether deleting this object also deletes the backup from the store. With Retain, a scheduled or automatic backup stays until retention removes it, and any other stays until you delete it.
            status:
              type: object
              description: Observed state of the backup.
              default:
                observedGeneration: -1
              properties:
                observedGeneration:
                  type: integer
                  description: The metadata.generation that this status is based on, or -1 until the controller has reconciled the object.
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: Current conditions. Ready, Reconciling and Stalled follow the kstatus conventions.
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    description: One aspect of the current state.
                    properties:
                      type:
                        type: string
                        description: Type of the condition.
                      status:
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        type: string
                        description: Status of the condition.
                      reason:
                        type: string
                        description: Machine-readable reason in CamelCase.
                      message:
                        type: string
                        description: Human-readable details, including what to do next.
                      lastTransitionTime:
                        type: string
                        description: When the status last changed (RFC 3339).
                      observedGeneration:
                        type: integer
                        description: The metadata.generation that the condition is based on.
                store:
                  type: object
                  description: Where backups and archived binary logs are stored.
                  properties:
                    s3:
                      type: object
                      required:
                        - bucket
                      description: A bucket of Amazon S3 or a compatible service.
                      properties:
                        bucket:
                          type: string
                          maxLength: 63
                          pattern: ^[a-z0-9][a-z0-9._-]{1,61}[a-z0-9]$
                          description: Name of an existing bucket.
                        prefix:
                          type: string
                          maxLength: 256
                          pattern: ^[A-Za-z0-9_][A-Za-z0-9_.=-]*(/[A-Za-z0-9_][A-Za-z0-9_.=-]*)*/?$
                          description: Prefix of all keys. Several clusters can share one.
                        endpoint:
                          type: string
                          maxLength: 256
                          pattern: ^https?://([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?/?$
                          description: URL of an S3-compatible service. Omit it for Amazon S3.
                        region:
                          type: string
                          maxLength: 64
                          pattern: ^[A-Za-z0-9][A-Za-z0-9_-]*$
                          description: Region of the bucket. Defaults to us-east-1.
                        pathStyle:
                          type: boolean
                          description: Whether the bucket is addressed in the path instead of the host name. Defaults to true when endpoint is set.
                        credentialsSecret:
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                          description: Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN. Changes need no restart. Omit it for workload identity.
                        caSecret:
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                          description: Secret whose ca.crt holds the CA certificates of the endpoint.
                        serverSideEncryption:
                          enum:
                            - AES256
                            - aws:kms
                          type: string
                          description: Server-side encryption to request. Defaults to aws:kms when kmsKeyId is set, and otherwise to the setting of the bucket.
                        kmsKeyId:
                          type: string
                          maxLength: 256
                          pattern: ^[A-Za-z0-9][A-Za-z0-9:/_.-]*$
                          description: KMS key for server-side encryption.
                    azure:
                      type: object
                      required:
                        - account
                        - container
                      description: A container of Azure Blob Storage.
                      properties:
                        account:
                          type: string
                          maxLength: 24
                          pattern: ^[a-z0-9]{3,24}$
                          description: Name of a storage account without a hierarchical namespace.
                        container:
                          type: string
                          minLength: 3
                          maxLength: 63
                          pattern: ^[a-z0-9]+(-[a-z0-9]+)*$
                          description: Name of an existing container.
                        prefix:
                          type: string
                          maxLength: 256
                          pattern: ^[A-Za-z0-9_][A-Za-z0-9_.=-]*(/[A-Za-z0-9_][A-Za-z0-9_.=-]*)*/?$
                          description: Prefix of all keys. Several clusters can share one.
                        endpoint:
                          type: string
                          maxLength: 256
                          pattern: ^https?://([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?(/[a-z0-9]{3,24})?/?$
                          description: URL of the Blob service. Defaults to https://ACCOUNT.blob.core.windows.net.
                        credentialsSecret:
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                          description: Secret with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN. Changes need no restart. Omit it for workload identity.
                    gcs:
                      type: object
                      required:
                        - bucket
                      description: A bucket of Google Cloud Storage.
                      properties:
                        bucket:
                          type: string
                          maxLength: 222
                          pattern: ^[a-z0-9][a-z0-9._-]+[a-z0-9]$
                          description: Name of an existing bucket.
                        prefix:
                          type: string
                          maxLength: 256
                          pattern: ^[A-Za-z0-9_][A-Za-z0-9_.=-]*(/[A-Za-z0-9_][A-Za-z0-9_.=-]*)*/?$
                          description: Prefix of all keys. Several clusters can share one.
                        endpoint:
                          type: string
                          maxLength: 256
                          pattern: ^https?://([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?/?$
                          description: URL of the service. Defaults to https://storage.googleapis.com.
                        credentialsSecret:
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                          description: Secret whose credentials.json is the key of a service account. Changes need no restart. Omit it for workload identity.
                    volume:
                      type: object
                      required:
                        - claimName
                      description: A shared volume, such as NFS.
                      properties:
                        claimName:
                          type: string
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                          description: An existing ReadWriteMany PersistentVolumeClaim that user 999 can write to. Members cannot start while it cannot be mounted.
                        path:
                          type: string
                          maxLength: 256
                          pattern: ^[A-Za-z0-9_][A-Za-z0-9_.=-]*(/[A-Za-z0-9_][A-Za-z0-9_.=-]*)*/?$
                          description: Directory in the volume. Several clusters can share one.
                pod:
                  type: object
                  description: The settings of spec.pod with which a Job deletes the data once the cluster is gone.
                  properties:
                    imagePullSecrets:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: atomic
                      description: Registry credentials for the members and the backup Jobs.
                      items:
                        type: object
                        required:
                          - name
                        description: A Secret with registry credentials.
                        properties:
                          name:
                            type: string
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            maxLength: 253
                            description: Name of the Secret.
                    imagePullPolicy:
                      enum:
                        - Always
                        - IfNotPresent
                        - Never
                      type: string
                      description: Pull policy of all containers.
                    securityContext:
                      type: object
                      description: Security context of the members and the backup Jobs.
                      properties:
                        runAsUser:
                          type: integer
                          minimum: 1
                          maximum: 2147483647
                          description: User ID. Defaults to 999.
                        runAsGroup:
                          type: integer
                          minimum: 0
                          maximum: 2147483647
                          description: Group ID. Defaults to 999.
                        fsGroup:
                          type: integer
                          minimum: 0
                          maximum: 2147483647
                          description: Group that owns the volumes. Defaults to 999.
                        omitDefaultIds:
                          type: boolean
                          description: Leaves runAsUser, runAsGroup and fsGroup unset unless they are given here, so that a platform such as OpenShift assigns them.
                        supplementalGroups:
                          type: array
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: Additional groups.
                          items:
                            type: integer
                            minimum: 1
                            maximum: 2147483647
                            description: A group ID.
                        fsGroupChangePolicy:
                          enum:
                            - OnRootMismatch
                            - Always
                          type: string
                          description: When Kubernetes changes the group of the files. Defaults to OnRootMismatch.
                        runAsNonRoot:
                          type: boolean
                          description: Must be true.
                        seccompProfile:
                          type: object
                          description: The seccomp profile.
                          properties:
                            type:
                              enum:
                                - RuntimeDefault
                              type: string
                              description: Always RuntimeDefault.
                search:
                  type: string
                  description: Identifies the last search for the backup in a later store of the cluster.
                timeline:
                  type: string
                  description: ID of the cluster history that the backup belongs to.
                id:
                  type: string
                  description: ID of the backup in the store. It is set once the backup is complete.
                adopted:
                  type: object
                  required:
                    - uid
                    - home
                  description: Set if this object was created again, as by Velero. It takes no backup.
                  properties:
                    uid:
                      type: string
                      description: UID of the Backup object that took the backup.
                    home:
                      type: string
                      description: UID of the Namespace in which this object adopted it.
                donor:
                  type: string
                  description: The member that the data is from.
                snapshot:
                  type: object
                  required:
                    - name
                    - size
                  description: The snapshot that has the data, with spec.snapshot.
                  properties:
                    name:
                      type: string
                      description: Name of the VolumeSnapshot.
                    size:
                      type: string
                      description: Size of the donor's volume.
                    storageClassName:
                      type: string
                      description: StorageClass of the donor's volume.
                mysqlVersion:
                  type: string
                  description: MySQL version of the data.
                gtids:
                  type: string
                  description: GTID set of the data. Omitted if it is very long.
                startedAt:
                  type: string
                  description: When the last attempt started.
                consistentAt:
                  type: string
                  description: The backup contains no transaction committed after this time.
                completedAt:
                  type: string
                  description: When the backup was stored, or when it failed.
                bytes:
                  type: integer
                  description: Size of the data files.
                storedBytes:
                  type: integer
                  description: Size in the store.
                encrypted:
                  type: boolean
                  description: Whether it is encrypted with age.
                failure:
                  type: object
                  required:
                    - reason
                    - message
                  description: Why the backup failed. It is not attempted again.
                  properties:
                    reason:
                      type: string
                      description: Machine-readable reason.
                    message:
                      type: string
                      description: What went wrong.
                verification:
                  type: object
                  required:
                    - outcome
                    - message
                    - at
                    - request
                  description: The last verification.
                  properties:
                    outcome:
                      enum:
                        - Verified
                        - Failed
                        - ArchiveDamaged
                        - KeyMissing
                        - Incomplete
                      type: string
                      description: "ArchiveDamaged: a part of the binlog archive cannot be read or replayed. KeyMissing: only the checksum was checked, because there is no private key. Incomplete: the Job could not finish."
                    message:
                      type: string
                      description: Details.
                    at:
                      type: string
                      description: When the verification ended.
                    request:
                      type: string
                      description: The value of the annotation radondb.com/verify that it answers.
                proof:
                  type: object
                  required:
                    - outcome
                    - message
                    - at
                    - request
                  description: Whether the previous backup and the archive lead to the data of this backup. See spec.backup.proveRecovery of the cluster.
                  properties:
                    outcome:
                      enum:
                        - Proven
                        - Different
                        - Failed
                        - Skipped
                        - Incomplete
                      type: string
                      description: "Different: the restored data differs from this backup. Failed: a backup or the archive cannot be restored. Skipped: no comparison is possible, as for the first backup. Incomplete: the Job could not finish."
                    message:
                      type: string
                      description: Details.
                    base:
                      type: string
                      description: ID of the earlier backup.
                    from:
                      type: string
                      description: consistentAt of the earlier backup.
                    restoreSeconds:
                      type: integer
                      description: How long it took to download the earlier backup and to replay the archive.
                    resources:
                      type: string
                      description: CPU and memory of the Job, on which restoreSeconds depends.
                    at:
                      type: string
                      description: When the proof ended.
                    request:
                      type: string
                      description: The value of the annotation radondb.com/verify that it answers.
                retention:
                  type: object
                  required:
                    - deleted
                  description: The last run of retention. It runs with each backup. Until the next backup, it also runs daily and when the policy changes.
                  properties:
                    deleted:
                      type: array
                      x-kubernetes-list-type: atomic
                      description: IDs of the backups that were deleted.
                      items:
                        type: string
                    left:
                      type: integer
                      description: Number of expired backups that are still in the store.
                    problem:
                      type: string
                      description: Why something could not be deleted or recorded.
                    warning:
                      type: string
                      description: Set if the object lock of the bucket is shorter than the recovery window needs.
                    at:
                      type: string
                      description: When it started.
                    digest:
                      type: string
                      description: Identifies the spec and the policy that it recorded in the store.
                progress:
                  type: object
                  required:
                    - phase
                  description: Progress of the current Job.
                  properties:
                    phase:
                      type: string
                      description: Such as Cloning, Uploading or Checking.
                    bytesDone:
                      type: integer
                      description: Bytes done in this phase.
                    bytesTotal:
                      type: integer
                      description: Total bytes of this phase.
                    secondsLeft:
                      type: integer
                      description: Estimated time left in this phase.
                    message:
                      type: string
                      description: Details.
                job:
                  type: object
                  required:
                    - name
                    - task
                    - request
                  description: The current Job.
                  properties:
                    name:
                      type: string
                      description: Name of the Job.
                    task:
                      enum:
                        - backup
                        - verify
                        - delete
                        - retain
                        - find
                        - prove
                      type: string
                      description: What the Job does.
                    request:
                      type: string
                      description: The value of the annotation radondb.com/verify when it started.
                    resources:
                      type: string
                      description: CPU and memory of the Job, for a proof.
                    startedAt:
                      type: string
                      description: When a verification or proof started.
                postponed:
                  type: object
                  required:
                    - task
                    - seconds
                  description: A verification or proof that has stopped for another Job, until it ends.
                  properties:
                    task:
                      enum:
                        - backup
                        - verify
                        - delete
                        - retain
                        - find
                        - prove
                      type: string
                      description: What the Job does.
                    seconds:
                      type: integer
                      description: How long it has run so far.
                jobs:
                  type: integer
                  description: Number of Jobs so far.
                needsFullVolume:
                  type: boolean
                  description: Set if a Job failed with a smaller volume than a member's.
                retry:
                  type: object
                  required:
                    - task
                    - failures
                    - at
                    - message
                  description: Set while a failed Job is being retried.
                  properties:
                    task:
                      enum:
                        - backup
                        - verify
                        - delete
                        - retain
                        - find
                        - prove
                      type: string
                      description: What the Job does.
                    failures:
                      type: integer
                      description: Failed attempts so far.
                    at:
                      type: string
                      description: When the next attempt starts.
                    message:
                      type: string
                      description: Why the last attempt failed.
