# mysqld, its volume and the certificates. The runbook is docs/runbook/server.md.
groups:
  - name: radondb-server
    rules:
      - alert: RadonDBConnectionsNearLimit
        # The job keeps out MySQL servers of other owners, which export the same names.
        expr: mysql_global_status_threads_connected{job=~".*/radondb-members"} / mysql_global_variables_max_connections > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.pod }} uses {{ $value | humanizePercentage }} of max_connections"
          description: "At the limit, new clients get error 1040. Run kubectl radondb status {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}, which names the account and the command that closes its sessions. Then shrink the connection pools or raise max_connections."
      - alert: RadonDBDiskFullSoon
        expr: predict_linear(radondb_volume_available_bytes[6h], 24 * 3600) < 0 and radondb_volume_available_bytes / radondb_volume_capacity_bytes < 0.4
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The volume of {{ $labels.namespace }}/{{ $labels.pod }} will be full within 24 hours"
          description: "The forecast uses the growth of the last 6 hours. A full disk stops writes. Increase spec.storage.size, and check the size of the binlogs."
      - alert: RadonDBLongTransaction
        expr: radondb_mysqld_oldest_transaction_seconds > 30 * 60
        labels: { severity: warning }
        annotations:
          summary: "A transaction on {{ $labels.namespace }}/{{ $labels.pod }} has been open for {{ $value | humanizeDuration }}"
          description: "It can hold locks, keeps undo logs from being purged, and can block a switchover. Run kubectl radondb status {{ $labels.mysql_cluster }} -n {{ $labels.namespace }}, which names its session and the command that closes it."
      - alert: RadonDBCertificateExpires
        expr: min by (namespace, cluster, mysql_cluster) (radondb_certificate_expiry_timestamp_seconds) - time() < 30 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A member certificate of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} expires in {{ $value | humanizeDuration }}"
          description: "The operator renews certificates four months early. Check that the controller is running, and run kubectl radondb status."
      - alert: RadonDBServerCertificateExpires
        # Relative to the lifetime, because some issuers make certificates that last a day.
        expr: |
          min by (namespace, cluster, mysql_cluster) (
            mysql_global_status_ssl_server_not_after{job=~".*/radondb-members"} - time()
              < clamp_max((mysql_global_status_ssl_server_not_after - mysql_global_status_ssl_server_not_before) / 6, 14 * 86400)
          )
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate that {{ $labels.namespace }}/{{ $labels.mysql_cluster }} presents to clients expires in {{ $value | humanizeDuration }}"
          description: "Renew the certificate in the Secret of spec.tls. The condition CertificatesReady shows why a new one is not in use."
      - alert: RadonDBWebhookCertificateExpires
        expr: min by (namespace) (radondb_webhook_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of the webhook in {{ $labels.namespace }} expires in {{ $value | humanizeDuration }}"
          description: "After it expires, clusters cannot be created or changed. Run kubectl radondb doctor and check the log of the controller."
      - alert: RadonDBLinkCertificateExpires
        expr: min by (namespace, cluster, mysql_cluster) (radondb_link_certificate_expiry_timestamp_seconds) - time() < 90 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate that links {{ $labels.namespace }}/{{ $labels.mysql_cluster }} to its other site expires in {{ $value | humanizeDuration }}"
          description: "After it expires, the standby stops at its next reconnect. Run radondb site pair with --secrets-only and --renew."
      - alert: RadonDBClockSkew
        expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="ClockSkew"}) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The clocks of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} differ"
          description: "Timestamps in the data and restores to a time can be wrong. Run kubectl radondb status to see which clock differs."
      - alert: RadonDBUpdateAvailable
        expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="UpdateAvailable",reason="NewerPatch"}) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.mysql_cluster }} runs an older patch of MySQL"
          description: "It can lack security fixes. Run kubectl radondb status to see the image to set."
      - alert: RadonDBOutOfMemory
        expr: max by (namespace, cluster, mysql_cluster) (radondb_automation_condition{condition="OutOfMemory"}) == 1
        labels: { severity: warning }
        annotations:
          summary: "A member of {{ $labels.namespace }}/{{ $labels.mysql_cluster }} ran out of memory"
          description: "The kernel killed mysqld or its container in the last hour. Run kubectl radondb status to see the member and the time."
