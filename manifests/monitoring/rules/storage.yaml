# Expansion and replacement of volumes. The runbook is docs/runbook/storage.md.
groups:
  - name: radondb-storage
    rules:
      - alert: RadonDBVolumeCannotGrow
        expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="VolumesExpanded"}) == 1
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: "A volume of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is not being expanded"
          description: "A full volume stops writes. Run kubectl radondb status to see the cause, such as a reached maximum, a quota or an error of the provider."
      - alert: RadonDBNodeDiskFillsUp
        expr: radondb_volume_available_bytes / radondb_volume_capacity_bytes < 0.2 and radondb_volume_on_node_disk == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The node of {{ $labels.namespace }}/{{ $labels.pod }} has {{ $value | humanizePercentage }} of its disk left"
          description: "By default, the kubelet evicts the member below 15%. Free space on the node, or enlarge its disk."
      - alert: RadonDBVolumeReplacementRefused
        expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{reason=~"DataDoesNotFit|TooManyVoters"}) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The volumes of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} cannot be replaced"
          description: "The volumes keep their old size or class. Run kubectl radondb status to see what to change in the spec."
      - alert: RadonDBLostMemberNotReplaced
        expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{reason=~"RepairBlocked|NodeUnknown"}) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "A lost member of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is not being replaced"
          description: "The cluster runs with fewer copies of its data. Run kubectl radondb status to see what the replacement is waiting for."
