groups:
  - name: radondb-recovery-proof
    rules:
      - alert: RadonDBRecoveryProofFailed
        expr: max by (namespace, cluster, mysql_cluster) (max_over_time(radondb_recovery_proof_failed[15m])) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Point-in-time recovery of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} failed its proof"
          description: A backup and the archive did not lead to the data of the next backup. The condition RecoveryProven names the cause.
      - alert: RadonDBRecoveryProofOverdue
        expr: max by (namespace, cluster, mysql_cluster) (radondb_recovery_proof_deadline_timestamp_seconds) < time()
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Point-in-time recovery of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} has no recent proof"
          description: Nothing has been proven for twice spec.backup.maxAge. Proofs are skipped, fail or never finish.
