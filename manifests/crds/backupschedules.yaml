# Generated from lib/api/src/v1 by npm run generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: backupschedules.radondb.com
  labels:
    app.kubernetes.io/name: radondb-mysql
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  group: radondb.com
  names:
    kind: BackupSchedule
    listKind: BackupScheduleList
    plural: backupschedules
    singular: backupschedule
    shortNames:
      - mybs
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
        - name: Schedule
          type: string
          jsonPath: .spec.schedule
          description: The cron expression.
        - name: Last
          type: date
          jsonPath: .status.lastScheduleTime
          description: The last scheduled time.
        - name: Next
          type: string
          jsonPath: .status.nextScheduleTime
          description: The next scheduled time.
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
          description: Creates Backups of a MysqlCluster on a schedule.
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
                  maxLength: 48
                  description: "At most 48 characters: the names of its Backups start with it."
            spec:
              type: object
              required:
                - clusterRef
                - schedule
              description: When backups are taken and how long they are kept.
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
                schedule:
                  type: string
                  maxLength: 256
                  description: A cron expression with five fields, or @hourly, @daily, @weekly or @monthly.
                  x-kubernetes-validations:
                    - rule: self.matches("^ *(@(hourly|daily|weekly|monthly|yearly)|[-0-9A-Za-z*,/]+( +[-0-9A-Za-z*,/]+){4}) *$")
                      message: must have five fields (minute, hour, day of month, month, day of week), such as "0 2 * * *"
                timeZone:
                  type: string
                  maxLength: 64
                  default: UTC
                  description: IANA time zone of the schedule.
                  x-kubernetes-validations:
                    - rule: self.matches("^[A-Za-z][-A-Za-z0-9_+/]*$")
                      message: must be a time zone name such as Europe/Berlin
                suspend:
                  type: boolean
                  default: false
                  description: No backups are started while this is true.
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
                keep:
                  type: object
                  description: Retention. If the cluster has spec.backup.recoveryWindow, it applies to the backups of this schedule. Otherwise the largest values of all schedules apply to all backups and to the archive.
                  properties:
                    last:
                      type: integer
                      minimum: 1
                      maximum: 1000
                      default: 2
                      description: Number of newest backups that are kept whatever their age.
                    for:
                      type: string
                      maxLength: 32
                      default: 168h
                      description: Backups are kept for this period. Unless the cluster has spec.backup.recoveryWindow, every moment of it also stays recoverable.
                      x-kubernetes-validations:
                        - rule: self.matches("^([0-9]{1,6}(ms|s|m|h)){1,4}$")
                          message: must be a duration in hours, such as 168h for 7 days
            status:
              type: object
              description: Observed state of the schedule.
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
                lastScheduleTime:
                  type: string
                  description: The scheduled time of the last Backup.
                lastBackup:
                  type: string
                  description: Name of the last Backup.
                nextScheduleTime:
                  type: string
                  description: The next scheduled time.
