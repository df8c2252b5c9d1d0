# The binlog archive and binlog retention. The runbook is docs/runbook/archive.md.
groups:
  - name: radondb-archive
    rules:
      - alert: RadonDBArchiveStalled
        expr: max by (namespace, cluster, mysql_cluster) (radondb_archive_problem{reason!="ArchiveGap"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The binlog archive of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is stalled"
          description: "New transactions cannot be restored from the store, and binlogs accumulate on the members. Run kubectl radondb status and check the condition Archiving."
      - alert: RadonDBArchiveGap
        expr: max by (namespace, cluster, mysql_cluster) (radondb_archive_problem{reason="ArchiveGap"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The binlog archive of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} has a gap"
          description: "Times after the gap cannot be restored until the next backup has ended. Check that a backup is running."
      - alert: RadonDBBinlogsPurgedEarly
        expr: max by (namespace, cluster, mysql_cluster, pod) (increase(radondb_binlog_purged_files_total{needed="true"}[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.pod }} purged binlogs that were still needed"
          description: "Its disk was nearly full. Increase spec.storage.size, and check the condition BinlogRetention."
