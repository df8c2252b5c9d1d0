groups:
  - name: radondb-backup
    rules:
      - alert: RadonDBBackupTooOld
        expr: |
          time() - max by (namespace, cluster, mysql_cluster) (radondb_backup_last_success_timestamp_seconds)
            > max by (namespace, cluster, mysql_cluster) (radondb_backup_max_age_seconds)
        for: 1h
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} has no recent backup"
          description: There is no usable backup, or the newest one is older than spec.backup.maxAge.
      - alert: RadonDBBackupNotCopied
        expr: max by (namespace, cluster, mysql_cluster) (radondb_backup_copied) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The second backup store of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is not up to date"
          description: The condition BackupCopied names the cause.
      - alert: RadonDBBackupFailed
        expr: max by (namespace, cluster, mysql_cluster) (radondb_backup_failed) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last backup of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} failed"
          description: The status of the Backup names the cause.
      - alert: RadonDBBackupRetentionFailed
        expr: max by (namespace, cluster, mysql_cluster) (radondb_backup_retention_failed) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The store of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} may keep more than its retention policy allows"
          description: The condition RetentionApplied of the cluster names the cause.
      - alert: RadonDBBackupVerificationFailed
        expr: max by (namespace, cluster, mysql_cluster) (radondb_backup_verification_failed) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "A backup of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} did not pass verification"
          description: The backup or its archive could not be restored, or a table failed its check.
