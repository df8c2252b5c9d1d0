# Failover and replication. The runbook is docs/runbook/availability.md.
groups:
  - name: radondb-mysql
    rules:
      - alert: RadonDBNoPrimary
        expr: max by (namespace, cluster, mysql_cluster) (radondb_primary * radondb_open * (1 - radondb_fenced) * radondb_mysqld_up) < 1 and max by (namespace, cluster, mysql_cluster) (radondb_epoch) > 0 unless on (namespace, cluster, mysql_cluster) max by (namespace, cluster, mysql_cluster) (radondb_site_active) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} does not accept writes"
          description: "No primary has accepted writes for 30 s. Failover normally takes about 1 s. Run kubectl radondb status and check the condition Available."
      - alert: RadonDBNoMemberAnswers
        # New pods are scraped while they pull their images, so a cluster that has not answered yet gets 10 minutes.
        expr: |
          max by (namespace, cluster, mysql_cluster) (up{job=~".*/radondb-members"}) < 1
          and on (namespace, cluster, mysql_cluster) (
            max_over_time(up{job=~".*/radondb-members"}[10m]) == 1 or up{job=~".*/radondb-members"} offset 10m
          )
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No member of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} answers"
          description: "The pods exist, but Prometheus cannot reach their agents. Check the nodes, then run kubectl radondb logs."
      - alert: RadonDBDiskFull
        expr: max by (namespace, cluster, mysql_cluster) (radondb_finding{reason="DiskFull"} and on (namespace, pod) radondb_primary == 1) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} does not accept writes: the disk of its primary is full"
          description: "Run kubectl radondb status {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}, which shows what uses the space. Increase spec.storage.size or free space on the volume. Writes resume automatically."
      - alert: RadonDBDiskUnhealthy
        expr: radondb_finding{type="DiskHealthy"} > 0
        labels: { severity: critical }
        annotations:
          summary: "The volume of {{ $labels.namespace }}/{{ $labels.pod }} does not accept writes: {{ $labels.reason }}"
          description: "The member cannot take part in a failover. Repair its storage, and delete the pod if the volume must be mounted again."
      - alert: RadonDBCommitsHang
        expr: max by (namespace, cluster, mysql_cluster) (radondb_commits_hang) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Commits of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} are blocked"
          description: "The primary is up, but too few replicas acknowledge its commits, or they are stuck on its volume. Run kubectl radondb status to see which."
      - alert: RadonDBWritesUnacknowledged
        expr: increase(radondb_semi_sync_unsafe_commits_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.pod }} confirmed commits that no replica had received"
          description: "An rpl_semi_sync_* variable was changed manually, which triggered a failover. Check that the writes from that time exist on all members."
      - alert: RadonDBNotRedundant
        expr: count by (namespace, cluster, mysql_cluster) (radondb_mysqld_up{reader=""} == 1 and radondb_amnesiac == 0) < max by (namespace, cluster, mysql_cluster) (radondb_voters)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} has fewer healthy members than voters"
          description: "Losing another member may stop writes. Members normally recover automatically; run kubectl radondb status to see what blocks them."
      - alert: RadonDBReplicationStopped
        expr: (radondb_receiver_running == 0 or radondb_applier_running == 0) and on (namespace, pod) radondb_mysqld_up == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.pod }} has stopped replicating"
          description: "If it does not recover automatically, check kubectl radondb logs, then run kubectl radondb rebuild."
      - alert: RadonDBReplicaLags
        expr: radondb_replica_lag_seconds{delayed=""} > 60 or radondb_replica_excess_lag_seconds > 60 or (radondb_receiver_running{delayed=""} == 1 unless on (namespace, pod) radondb_replica_lag_seconds)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.pod }} is more than a minute behind"
          description: "The replica is removed from the read Service, and a failover to it would take longer. A replica that reports no lag has not caught up since its agent started. For a delayed reader, only the lag beyond its delay counts."
      - alert: RadonDBFailoverSlow
        # A replica that receives nothing has no backlog, but cannot take over.
        expr: min by (namespace, cluster, mysql_cluster) (radondb_replica_catch_up_seconds and on (namespace, cluster, pod) radondb_receiver_running == 1) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A failover of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} would take more than a minute"
          description: "No replica can accept writes before it has applied its relay log. Do not stop the primary. Check the replicas with kubectl radondb top."
      - alert: RadonDBNeedsAttention
        # DiskSpace counts only where neither RadonDBDiskFull nor RadonDBVolumeFillsUp reports it.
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
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }}: {{ $labels.type }}, {{ $labels.reason }}"
          description: "See the condition of that type for what to do: kubectl describe myc {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}."
      - alert: RadonDBFailsOverAgainAndAgain
        expr: max by (namespace, cluster, mysql_cluster) (increase(radondb_failovers_total{kind="failover"}[1h])) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} had {{ $value | humanize }} failovers within an hour"
          description: "kubectl radondb explain {{ $labels.mysql_cluster }} shows the cause of each. CPU starvation and slow disks are the usual causes."
      - alert: RadonDBVolumeFillsUp
        expr: kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"data-.+"} / kubelet_volume_stats_capacity_bytes < 0.15 and on (namespace, persistentvolumeclaim) label_replace(radondb_voters, "persistentvolumeclaim", "data-$1", "pod", "(.+)") > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} has {{ $value | humanizePercentage }} left"
          description: "A full disk stops writes. Increase spec.storage.size if the StorageClass allows expansion."
