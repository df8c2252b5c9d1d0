# Migration from another server. The runbook is docs/runbook/migration.md.
groups:
  - name: radondb-mysql-migration
    rules:
      - alert: RadonDBMigrationBlocked
        expr: max by (namespace, cluster, reason) (radondb_finding{type="MigrationBlocked"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The migration into {{ $labels.namespace }}/{{ $labels.cluster }} is blocked: {{ $labels.reason }}"
          description: "The source may purge binlogs that the cluster still needs. Run kubectl radondb migrate status for the cause."
      - alert: RadonDBMigrationLags
        expr: max by (namespace, cluster) (radondb_migration_lag_seconds) > 300
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.cluster }} is more than five minutes behind the source of its migration"
          description: "A cutover would have to wait for that. Run kubectl radondb migrate status, and check that the lag falls."
