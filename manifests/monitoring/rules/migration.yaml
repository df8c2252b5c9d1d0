# Migration from another server. The runbook is docs/runbook/migration.md.
groups:
  - name: radondb-mysql-migration
    rules:
      - alert: RadonDBMigrationBlocked
        expr: max by (namespace, cluster, mysql_cluster, reason) (radondb_finding{type="MigrationBlocked"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The migration into {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is blocked: {{ $labels.reason }}"
          description: "The source may purge binlogs that the cluster still needs. Run kubectl radondb migrate status for the cause."
      - alert: RadonDBMigrationLags
        expr: max by (namespace, cluster, mysql_cluster) (radondb_migration_lag_seconds) > 300
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} is more than five minutes behind the source of its migration"
          description: "A cutover would have to wait for that. Run kubectl radondb migrate status, and check that the lag falls."
      - alert: RadonDBMigrationSourceInUse
        expr: max by (namespace, cluster, mysql_cluster) (radondb_migration_source_writable > 0 or radondb_migration_source_written > 0)
        labels: { severity: critical }
        annotations:
          summary: "The server that {{ $labels.namespace }}/{{ $labels.mysql_cluster }} has replaced is writable or has taken writes"
          description: "Writes to that server do not reach the cluster. See the condition SourceInUse: kubectl describe myc {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}."
