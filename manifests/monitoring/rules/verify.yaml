# Row comparisons between members. The runbook is docs/runbook/verify.md.
groups:
  - name: radondb-verify
    rules:
      - alert: RadonDBMembersDiffer
        expr: max by (namespace, cluster, mysql_cluster) (radondb_verify_differing_members) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Members of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} have different rows"
          description: "A failover could change what clients read. Run kubectl radondb status to see the members, the tables and the command that rebuilds them."
