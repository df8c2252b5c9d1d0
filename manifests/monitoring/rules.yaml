# Generated from manifests/monitoring/rules by npm run generate.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: radondb-mysql
  labels:
    app.kubernetes.io/name: radondb-mysql
spec:
  groups:
    - name: radondb-archive
      rules:
        - alert: RadonDBArchiveStalled
          expr: max by (namespace, cluster, mysql_cluster) (radondb_archive_problem{reason!="ArchiveGap"}) > 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: The binlog archive of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is stalled
            description: New transactions cannot be restored from the store, and binlogs accumulate on the members. Run kubectl radondb status and check the condition Archiving.
            runbook: docs/runbook/archive.md#radondbarchivestalled
        - alert: RadonDBArchiveGap
          expr: max by (namespace, cluster, mysql_cluster) (radondb_archive_problem{reason="ArchiveGap"}) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The binlog archive of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} has a gap
            description: Times after the gap cannot be restored until the next backup has ended. Check that a backup is running.
            runbook: docs/runbook/archive.md#radondbarchivegap
        - alert: RadonDBBinlogsPurgedEarly
          expr: max by (namespace, cluster, mysql_cluster, pod) (increase(radondb_binlog_purged_files_total{needed="true"}[1h])) > 0
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.pod }} purged binlogs that were still needed"
            description: Its disk was nearly full. Increase spec.storage.size, and check the condition BinlogRetention.
            runbook: docs/runbook/archive.md#radondbbinlogspurgedearly
    - name: radondb-automation
      rules:
        - alert: RadonDBReadersAtMaximum
          expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="Autoscaling",reason="MaximumReached"}) == 1
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} needs more readers than it may have"
            description: The read load is above its target. Raise spec.readers.autoscale.maxReplicas or the target, or reduce the load.
            runbook: docs/runbook/automation.md#radondbreadersatmaximum
        - alert: RadonDBNonPromotablePrimary
          expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{reason=~"NonPromotablePrimary|NoPromotableVoter"}) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The primary of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is a non-promotable voter
            description: No promotable voter can take over. Run kubectl radondb status to see the state of the other voters.
            runbook: docs/runbook/automation.md#radondbnonpromotableprimary
    - name: radondb-mysql
      rules:
        - alert: RadonDBNoPrimary
          expr: max by (namespace, cluster, mysql_cluster) (radondb_primary * radondb_open * (1 - radondb_fenced) * radondb_mysqld_up) < 1 and max by (namespace, cluster, mysql_cluster) (radondb_epoch) > 0 unless on (namespace, cluster, mysql_cluster) max by (namespace, cluster, mysql_cluster) (radondb_site_active) == 0
          for: 30s
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} does not accept writes"
            description: No primary has accepted writes for 30 s. Failover normally takes about 1 s. Run kubectl radondb status and check the condition Available.
            runbook: docs/runbook/availability.md#radondbnoprimary
        - alert: RadonDBNoMemberAnswers
          expr: |
            max by (namespace, cluster, mysql_cluster) (up{job=~".*/radondb-members"}) < 1
            and on (namespace, cluster, mysql_cluster) (
              max_over_time(up{job=~".*/radondb-members"}[10m]) == 1 or up{job=~".*/radondb-members"} offset 10m
            )
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: No member of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} answers
            description: The pods exist, but Prometheus cannot reach their agents. Check the nodes, then run kubectl radondb logs.
            runbook: docs/runbook/availability.md#radondbnomemberanswers
        - alert: RadonDBDiskFull
          expr: max by (namespace, cluster, mysql_cluster) (radondb_finding{reason="DiskFull"} and on (namespace, pod) radondb_primary == 1) > 0
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} does not accept writes: the disk of its primary is full"
            description: Run kubectl radondb status {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}, which shows what uses the space. Increase spec.storage.size or free space on the volume. Writes resume automatically.
            runbook: docs/runbook/availability.md#radondbdiskfull
        - alert: RadonDBDiskUnhealthy
          expr: radondb_finding{type="DiskHealthy"} > 0
          labels:
            severity: critical
          annotations:
            summary: "The volume of {{ $labels.namespace }}/{{ $labels.pod }} does not accept writes: {{ $labels.reason }}"
            description: The member cannot take part in a failover. Repair its storage, and delete the pod if the volume must be mounted again.
            runbook: docs/runbook/availability.md#radondbdiskunhealthy
        - alert: RadonDBCommitsHang
          expr: max by (namespace, cluster, mysql_cluster) (radondb_commits_hang) > 0
          for: 30s
          labels:
            severity: critical
          annotations:
            summary: Commits of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} are blocked
            description: The primary is up, but too few replicas acknowledge its commits, or they are stuck on its volume. Run kubectl radondb status to see which.
            runbook: docs/runbook/availability.md#radondbcommitshang
        - alert: RadonDBWritesUnacknowledged
          expr: increase(radondb_semi_sync_unsafe_commits_total[1h]) > 0
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.pod }} confirmed commits that no replica had received"
            description: An rpl_semi_sync_* variable was changed manually, which triggered a failover. Check that the writes from that time exist on all members.
            runbook: docs/runbook/availability.md#radondbwritesunacknowledged
        - alert: RadonDBNotRedundant
          expr: count by (namespace, cluster, mysql_cluster) (radondb_mysqld_up{reader=""} == 1 and radondb_amnesiac == 0) < max by (namespace, cluster, mysql_cluster) (radondb_voters)
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} has fewer healthy members than voters"
            description: Losing another member may stop writes. Members normally recover automatically; run kubectl radondb status to see what blocks them.
            runbook: docs/runbook/availability.md#radondbnotredundant
        - alert: RadonDBReplicationStopped
          expr: (radondb_receiver_running == 0 or radondb_applier_running == 0) and on (namespace, pod) radondb_mysqld_up == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.pod }} has stopped replicating"
            description: If it does not recover automatically, check kubectl radondb logs, then run kubectl radondb rebuild.
            runbook: docs/runbook/availability.md#radondbreplicationstopped
        - alert: RadonDBReplicaLags
          expr: radondb_replica_lag_seconds{delayed=""} > 60 or radondb_replica_excess_lag_seconds > 60 or (radondb_receiver_running{delayed=""} == 1 unless on (namespace, pod) radondb_replica_lag_seconds)
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.pod }} is more than a minute behind"
            description: The replica is removed from the read Service, and a failover to it would take longer. A replica that reports no lag has not caught up since its agent started. For a delayed reader, only the lag beyond its delay counts.
            runbook: docs/runbook/availability.md#radondbreplicalags
        - alert: RadonDBFailoverSlow
          expr: min by (namespace, cluster, mysql_cluster) (radondb_replica_catch_up_seconds and on (namespace, cluster, pod) radondb_receiver_running == 1) > 60
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A failover of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} would take more than a minute
            description: No replica can accept writes before it has applied its relay log. Do not stop the primary. Check the replicas with kubectl radondb top.
            runbook: docs/runbook/availability.md#radondbfailoverslow
        - alert: RadonDBNeedsAttention
          expr: |
            max by (namespace, cluster, mysql_cluster, type, reason) (
              radondb_finding{type!~"MigrationBlocked|SiteBlocked|SourceInUse|Redundant|Available|ReplicationHealthy|MembersAsWanted|DiskSpace|DiskHealthy"}
              or (
                radondb_finding{type="DiskSpace"}
                unless on (namespace, pod) (radondb_finding{reason="DiskFull"} and on (namespace, pod) radondb_primary == 1)
                unless on (namespace, pod) label_replace(kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"data-.+"} / kubelet_volume_stats_capacity_bytes < 0.15, "pod", "$1", "persistentvolumeclaim", "data-(.+)")
              )
            ) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }}: {{ $labels.type }}, {{ $labels.reason }}"
            description: "See the condition of that type for what to do: kubectl describe myc {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}."
            runbook: docs/runbook/availability.md#radondbneedsattention
        - alert: RadonDBFailsOverAgainAndAgain
          expr: max by (namespace, cluster, mysql_cluster) (increase(radondb_failovers_total{kind="failover"}[1h])) > 3
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} had {{ $value | humanize }} failovers within an hour"
            description: kubectl radondb explain {{ $labels.mysql_cluster }} shows the cause of each. CPU starvation and slow disks are the usual causes.
            runbook: docs/runbook/availability.md#radondbfailsoveragainandagain
        - alert: RadonDBVolumeFillsUp
          expr: kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"data-.+"} / kubelet_volume_stats_capacity_bytes < 0.15 and on (namespace, persistentvolumeclaim) label_replace(radondb_voters, "persistentvolumeclaim", "data-$1", "pod", "(.+)") > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} has {{ $value | humanizePercentage }} left"
            description: A full disk stops writes. Increase spec.storage.size if the StorageClass allows expansion.
            runbook: docs/runbook/availability.md#radondbvolumefillsup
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
            runbook: docs/runbook/backup.md#radondbbackuptooold
        - alert: RadonDBBackupNotCopied
          expr: max by (namespace, cluster, mysql_cluster) (radondb_backup_copied) == 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The second backup store of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is not up to date
            description: The condition BackupCopied names the cause.
            runbook: docs/runbook/backup.md#radondbbackupnotcopied
        - alert: RadonDBBackupFailed
          expr: max by (namespace, cluster, mysql_cluster) (radondb_backup_failed) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The last backup of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} failed
            description: The status of the Backup names the cause.
            runbook: docs/runbook/backup.md#radondbbackupfailed
        - alert: RadonDBBackupRetentionFailed
          expr: max by (namespace, cluster, mysql_cluster) (radondb_backup_retention_failed) == 1
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: The store of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} may keep more than its retention policy allows
            description: The condition RetentionApplied of the cluster names the cause.
            runbook: docs/runbook/backup.md#radondbbackupretentionfailed
        - alert: RadonDBBackupVerificationFailed
          expr: max by (namespace, cluster, mysql_cluster) (radondb_backup_verification_failed) == 1
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: A backup of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} did not pass verification
            description: The backup or its archive could not be restored, or a table failed its check.
            runbook: docs/runbook/backup.md#radondbbackupverificationfailed
    - name: radondb-binlog
      rules:
        - alert: RadonDBBinlogEndpointDown
          expr: max by (namespace, cluster, mysql_cluster) (radondb_binlog_endpoint_up) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The binlog endpoint of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is down
            description: Consumers cannot read the binary log. Run kubectl radondb status and check the condition BinlogEndpointReady.
            runbook: docs/runbook/binlog.md#radondbbinlogendpointdown
        - alert: RadonDBBinlogConsumerLags
          expr: |
            max by (namespace, cluster, mysql_cluster, user, server_id) (radondb_binlog_consumer_lag_seconds) > 300
            and
            max by (namespace, cluster, mysql_cluster, user, server_id) (max_over_time(radondb_binlog_consumer_connected[10m])) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The binlog consumer {{ $labels.user }} of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is lagging
            description: The consumer with server ID {{ $labels.server_id }} is {{ $value | humanizeDuration }} behind. Check its log and the system that it writes to.
            runbook: docs/runbook/binlog.md#radondbbinlogconsumerlags
        - alert: RadonDBBinlogConsumerDisconnected
          expr: |
            max by (namespace, cluster, mysql_cluster, user, server_id) (radondb_binlog_consumer_lag_seconds) > 600
            and
            max by (namespace, cluster, mysql_cluster, user, server_id) (max_over_time(radondb_binlog_consumer_connected[10m])) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The binlog consumer {{ $labels.user }} of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is disconnected
            description: The consumer with server ID {{ $labels.server_id }} is not reading, and the members keep binlogs for it. Run kubectl radondb status for its last error.
            runbook: docs/runbook/binlog.md#radondbbinlogconsumerdisconnected
    - name: radondb-mysql-migration
      rules:
        - alert: RadonDBMigrationBlocked
          expr: max by (namespace, cluster, mysql_cluster, reason) (radondb_finding{type="MigrationBlocked"}) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The migration into {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is blocked: {{ $labels.reason }}"
            description: The source may purge binlogs that the cluster still needs. Run kubectl radondb migrate status for the cause.
            runbook: docs/runbook/migration.md#radondbmigrationblocked
        - alert: RadonDBMigrationLags
          expr: max by (namespace, cluster, mysql_cluster) (radondb_migration_lag_seconds) > 300
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} is more than five minutes behind the source of its migration"
            description: A cutover would have to wait for that. Run kubectl radondb migrate status, and check that the lag falls.
            runbook: docs/runbook/migration.md#radondbmigrationlags
        - alert: RadonDBMigrationSourceInUse
          expr: max by (namespace, cluster, mysql_cluster) (radondb_migration_source_writable > 0 or radondb_migration_source_written > 0)
          labels:
            severity: critical
          annotations:
            summary: The server that {{ $labels.namespace }}/{{ $labels.mysql_cluster }} has replaced is writable or has taken writes
            description: "Writes to that server do not reach the cluster. See the condition SourceInUse: kubectl describe myc {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}."
            runbook: docs/runbook/migration.md#radondbmigrationsourceinuse
    - name: radondb-proxy
      rules:
        - alert: RadonDBProxyDown
          expr: |
            (
              max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="ProxyReady",reason="ProxyUnavailable"}) > 0
              or (max by (namespace, cluster, mysql_cluster) (radondb_proxy_has_primary) < 1 unless on (namespace, cluster, mysql_cluster) radondb_site_active == 0)
            ) and on (namespace, cluster, mysql_cluster) radondb_primary * radondb_open == 1
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: The proxy of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} does not reach the primary
            description: The database is up, but no proxy pod can serve applications. Run kubectl radondb status and check the condition ProxyReady.
            runbook: docs/runbook/proxy.md#radondbproxydown
        - alert: RadonDBProxyDegraded
          expr: max by (namespace, cluster, mysql_cluster, reason) (radondb_automation_condition{condition="ProxyReady",reason!~"ProxyAvailable|ProxyUnavailable|Hibernated"}) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "The proxy of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} needs attention: {{ $labels.reason }}"
            description: Run kubectl radondb status and check the condition ProxyReady.
            runbook: docs/runbook/proxy.md#radondbproxydegraded
        - alert: RadonDBProxySaturated
          expr: max by (namespace, cluster, mysql_cluster, pod) (rate(radondb_proxy_busy_seconds_total[5m])) > 0.8
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The proxy pod {{ $labels.namespace }}/{{ $labels.pod }} is saturated
            description: It is busy more than 80% of the time, which delays queries and logins. Raise spec.routing.proxy.replicas or the CPU in spec.routing.proxy.resources.
            runbook: docs/runbook/proxy.md#radondbproxysaturated
    - name: radondb-recovery-proof
      rules:
        - alert: RadonDBRecoveryProofFailed
          expr: max by (namespace, cluster, mysql_cluster) (max_over_time(radondb_recovery_proof_failed[15m])) == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: Point-in-time recovery of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} failed its proof
            description: A backup and the archive did not lead to the data of the next backup. The condition RecoveryProven names the cause.
            runbook: docs/runbook/recovery-proof.md#radondbrecoveryprooffailed
        - alert: RadonDBRecoveryProofOverdue
          expr: max by (namespace, cluster, mysql_cluster) (radondb_recovery_proof_deadline_timestamp_seconds) < time()
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: Point-in-time recovery of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} has no recent proof
            description: Nothing has been proven for twice spec.backup.maxAge. Proofs are skipped, fail or never finish.
            runbook: docs/runbook/recovery-proof.md#radondbrecoveryproofoverdue
    - name: radondb-server
      rules:
        - alert: RadonDBConnectionsNearLimit
          expr: mysql_global_status_threads_connected{job=~".*/radondb-members"} / mysql_global_variables_max_connections > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.pod }} uses {{ $value | humanizePercentage }} of max_connections"
            description: At the limit, new clients get error 1040. Run kubectl radondb status {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}, which names the account and the command that closes its sessions. Then shrink the connection pools or raise max_connections.
            runbook: docs/runbook/server.md#radondbconnectionsnearlimit
        - alert: RadonDBDiskFullSoon
          expr: predict_linear(radondb_volume_available_bytes[6h], 24 * 3600) < 0 and radondb_volume_available_bytes / radondb_volume_capacity_bytes < 0.4
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: The volume of {{ $labels.namespace }}/{{ $labels.pod }} will be full within 24 hours
            description: The forecast uses the growth of the last 6 hours. A full disk stops writes. Increase spec.storage.size, and check the size of the binlogs.
            runbook: docs/runbook/server.md#radondbdiskfullsoon
        - alert: RadonDBLongTransaction
          expr: radondb_mysqld_oldest_transaction_seconds > 30 * 60
          labels:
            severity: warning
          annotations:
            summary: A transaction on {{ $labels.namespace }}/{{ $labels.pod }} has been open for {{ $value | humanizeDuration }}
            description: It can hold locks, keeps undo logs from being purged, and can block a switchover. Run kubectl radondb status {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}, which names its session and the command that closes it.
            runbook: docs/runbook/server.md#radondblongtransaction
        - alert: RadonDBCertificateExpires
          expr: min by (namespace, cluster, mysql_cluster) (radondb_certificate_expiry_timestamp_seconds) - time() < 30 * 86400
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: A member certificate of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} expires in {{ $value | humanizeDuration }}
            description: The operator renews certificates four months early. Check that the controller is running, and run kubectl radondb status.
            runbook: docs/runbook/server.md#radondbcertificateexpires
        - alert: RadonDBServerCertificateExpires
          expr: |
            min by (namespace, cluster, mysql_cluster) (
              mysql_global_status_ssl_server_not_after{job=~".*/radondb-members"} - time()
                < clamp_max((mysql_global_status_ssl_server_not_after - mysql_global_status_ssl_server_not_before) / 6, 14 * 86400)
            )
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The certificate that {{ $labels.namespace }}/{{ $labels.mysql_cluster }} presents to clients expires in {{ $value | humanizeDuration }}
            description: Renew the certificate in the Secret of spec.tls. The condition CertificatesReady shows why a new one is not in use.
            runbook: docs/runbook/server.md#radondbservercertificateexpires
        - alert: RadonDBWebhookCertificateExpires
          expr: min by (namespace) (radondb_webhook_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The certificate of the webhook in {{ $labels.namespace }} expires in {{ $value | humanizeDuration }}
            description: After it expires, clusters cannot be created or changed. Run kubectl radondb doctor and check the log of the controller.
            runbook: docs/runbook/server.md#radondbwebhookcertificateexpires
        - alert: RadonDBLinkCertificateExpires
          expr: min by (namespace, cluster, mysql_cluster) (radondb_link_certificate_expiry_timestamp_seconds) - time() < 90 * 86400
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The certificate that links {{ $labels.namespace }}/{{ $labels.mysql_cluster }} to its other site expires in {{ $value | humanizeDuration }}
            description: After it expires, the standby stops at its next reconnect. Run radondb site pair with --secrets-only and --renew.
            runbook: docs/runbook/server.md#radondblinkcertificateexpires
        - alert: RadonDBClockSkew
          expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="ClockSkew"}) == 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The clocks of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} differ
            description: Timestamps in the data and restores to a time can be wrong. Run kubectl radondb status to see which clock differs.
            runbook: docs/runbook/server.md#radondbclockskew
        - alert: RadonDBUpdateAvailable
          expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="UpdateAvailable",reason="NewerPatch"}) == 1
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} runs an older patch of MySQL"
            description: It can lack security fixes. Run kubectl radondb status to see the image to set.
            runbook: docs/runbook/server.md#radondbupdateavailable
        - alert: RadonDBOutOfMemory
          expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="OutOfMemory"}) == 1
          labels:
            severity: warning
          annotations:
            summary: A member of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} ran out of memory
            description: The kernel killed mysqld or its container in the last hour. Run kubectl radondb status to see the member and the time.
            runbook: docs/runbook/server.md#radondboutofmemory
    - name: radondb-mysql-sites
      rules:
        - alert: RadonDBSiteLinkDown
          expr: max by (namespace, cluster, mysql_cluster) (radondb_site_link_up) == 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} cannot reach its other site"
            description: The lag of the standby is unknown. Run kubectl radondb site status for the cause.
            runbook: docs/runbook/sites.md#radondbsitelinkdown
        - alert: RadonDBStandbyLags
          expr: max by (namespace, cluster, mysql_cluster) (radondb_site_lag_seconds) > 60 or (max by (namespace, cluster, mysql_cluster) (radondb_site_link_up) == 1 unless on (namespace, cluster, mysql_cluster) radondb_site_lag_seconds)
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The standby of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is more than a minute behind, or does not replicate
            description: A forced promotion would lose the missing writes. Run kubectl radondb site status at the standby.
            runbook: docs/runbook/sites.md#radondbstandbylags
        - alert: RadonDBSiteBlocked
          expr: max by (namespace, cluster, mysql_cluster, reason) (radondb_finding{type="SiteBlocked"}) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} does not agree with its other site: {{ $labels.reason }}"
            description: The standby may not be protecting your data. The condition SiteBlocked says what to do.
            runbook: docs/runbook/sites.md#radondbsiteblocked
        - alert: RadonDBSiteSwitchStuck
          expr: max by (namespace, cluster, mysql_cluster) (radondb_finding{type="SiteSwitching",reason="HandedOver"}) > 0
          for: 30s
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} has stopped writes for a site switch that has not finished"
            description: Probably neither site accepts writes. Repair the link, or copy status.sites.token to the other site.
            runbook: docs/runbook/sites.md#radondbsiteswitchstuck
        - alert: RadonDBSiteCredentialsDiffer
          expr: max by (namespace, cluster, mysql_cluster) (radondb_site_credentials_differ) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The two sites of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} have different application passwords
            description: A promotion would change the password. Run kubectl radondb site pair --secrets-only at the active site.
            runbook: docs/runbook/sites.md#radondbsitecredentialsdiffer
        - alert: RadonDBSiteWithoutBackups
          expr: max by (namespace, cluster, mysql_cluster, reason) (radondb_automation_condition{condition="SiteBackupsMatch"}) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "Only one site of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} has backups: {{ $labels.reason }}"
            description: While the other site is active, no backups are taken and no binlogs are archived. Set spec.backup and create a BackupSchedule at both sites.
            runbook: docs/runbook/sites.md#radondbsitewithoutbackups
        - alert: RadonDBSiteArchiveUnreadable
          expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="SiteArchiveReadable"}) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The standby {{ $labels.namespace }}/{{ $labels.mysql_cluster }} cannot decrypt the binlog archive of the active site
            description: A forced promotion would lose archived writes. Add the age private key to the link Secret as archive.key.
            runbook: docs/runbook/sites.md#radondbsitearchiveunreadable
        - alert: RadonDBSiteCertificatesDiffer
          expr: max by (namespace, cluster, mysql_cluster, reason) (radondb_automation_condition{condition="SiteCertificatesMatch"}) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "Clients of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} that verify TLS can fail after a site switch: {{ $labels.reason }}"
            description: The condition SiteCertificatesMatch says what to do.
            runbook: docs/runbook/sites.md#radondbsitecertificatesdiffer
    - name: radondb-storage
      rules:
        - alert: RadonDBVolumeCannotGrow
          expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="VolumesExpanded"}) == 1
          for: 20m
          labels:
            severity: warning
          annotations:
            summary: A volume of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is not being expanded
            description: A full volume stops writes. Run kubectl radondb status to see the cause, such as a reached maximum, a quota or an error of the provider.
            runbook: docs/runbook/storage.md#radondbvolumecannotgrow
        - alert: RadonDBNodeDiskFillsUp
          expr: radondb_volume_available_bytes / radondb_volume_capacity_bytes < 0.2 and radondb_volume_on_node_disk == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The node of {{ $labels.namespace }}/{{ $labels.pod }} has {{ $value | humanizePercentage }} of its disk left
            description: By default, the kubelet evicts the member below 15%. Free space on the node, or enlarge its disk.
            runbook: docs/runbook/storage.md#radondbnodediskfillsup
        - alert: RadonDBVolumeReplacementRefused
          expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{reason=~"DataDoesNotFit|TooManyVoters"}) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The volumes of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} cannot be replaced
            description: The volumes keep their old size or class. Run kubectl radondb status to see what to change in the spec.
            runbook: docs/runbook/storage.md#radondbvolumereplacementrefused
        - alert: RadonDBLostMemberNotReplaced
          expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{reason=~"RepairBlocked|NodeUnknown"}) == 1
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: A lost member of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is not being replaced
            description: The cluster runs with fewer copies of its data. Run kubectl radondb status to see what the replacement is waiting for.
            runbook: docs/runbook/storage.md#radondblostmembernotreplaced
    - name: radondb-verify
      rules:
        - alert: RadonDBMembersDiffer
          expr: max by (namespace, cluster, mysql_cluster) (radondb_verify_differing_members) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: Members of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} have different rows
            description: A failover could change what clients read. Run kubectl radondb status to see the members, the tables and the command that rebuilds them.
            runbook: docs/runbook/verify.md#radondbmembersdiffer
