# Reader autoscaling and member roles. The runbook is docs/runbook/automation.md.
groups:
  - name: radondb-automation
    rules:
      - alert: RadonDBReadersAtMaximum
        expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="Autoscaling",reason="MaximumReached"}) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} needs more readers than it may have"
          description: "The read load is above its target. Raise spec.readers.autoscale.maxReplicas or the target, or reduce the load."
      - alert: RadonDBNonPromotablePrimary
        expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{reason=~"NonPromotablePrimary|NoPromotableVoter"}) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The primary of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is a non-promotable voter"
          description: "No promotable voter can take over. Run kubectl radondb status to see the state of the other voters."
