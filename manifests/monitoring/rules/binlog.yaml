# The binlog endpoint and its consumers. The runbook is docs/runbook/binlog.md.
groups:
  - name: radondb-binlog
    rules:
      - alert: RadonDBBinlogEndpointDown
        expr: max by (namespace, cluster, mysql_cluster) (radondb_binlog_endpoint_up) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The binlog endpoint of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is down"
          description: "Consumers cannot read the binary log. Run kubectl radondb status and check the condition BinlogEndpointReady."
      - alert: RadonDBBinlogConsumerLags
        expr: |
          max by (namespace, cluster, mysql_cluster, user, server_id) (radondb_binlog_consumer_lag_seconds) > 300
          and
          max by (namespace, cluster, mysql_cluster, user, server_id) (max_over_time(radondb_binlog_consumer_connected[10m])) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The binlog consumer {{ $labels.user }} of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is lagging"
          description: "The consumer with server ID {{ $labels.server_id }} is {{ $value | humanizeDuration }} behind. Check its log and the system that it writes to."
      - alert: RadonDBBinlogConsumerDisconnected
        expr: |
          max by (namespace, cluster, mysql_cluster, user, server_id) (radondb_binlog_consumer_lag_seconds) > 600
          and
          max by (namespace, cluster, mysql_cluster, user, server_id) (max_over_time(radondb_binlog_consumer_connected[10m])) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The binlog consumer {{ $labels.user }} of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} is disconnected"
          description: "The consumer with server ID {{ $labels.server_id }} is not reading, and the members keep binlogs for it. Run kubectl radondb status for its last error."
