RadonDBConnectionsNearLimit:
  - when: nine tenths of the connections stay in use
    at: 6m
    series:
      mysql_global_status_threads_connected{demo-0,job="radondb-system/radondb-members"}: 90
      mysql_global_variables_max_connections{demo-0,job="radondb-system/radondb-members"}: 100
    fires: ['{demo-0,job="radondb-system/radondb-members"}']
  - when: there was a short peak
    at: 6m
    series:
      mysql_global_status_threads_connected{demo-0,job="radondb-system/radondb-members"}: 50 50 95 50 50 95 95
      mysql_global_variables_max_connections{demo-0,job="radondb-system/radondb-members"}: 100
    fires: []
  - when: the server is not managed by the operator
    at: 6m
    series:
      mysql_global_status_threads_connected{job="legacy"}: 90
      mysql_global_variables_max_connections{job="legacy"}: 100
    fires: []

RadonDBDiskFullSoon:
  - when: a third is free and 2 % is used each hour
    at: 2h
    series:
      radondb_volume_capacity_bytes{demo-0}: 3000
      radondb_volume_available_bytes{demo-0}: 1100-1x120
    fires: ["{demo-0}"]
  - when: a third is free and usage is steady
    at: 2h
    series:
      radondb_volume_capacity_bytes{demo-0}: 3000
      radondb_volume_available_bytes{demo-0}: 1000
    fires: []
  - when: an import is filling a mostly empty volume
    at: 2h
    series:
      radondb_volume_capacity_bytes{demo-0}: 3000
      radondb_volume_available_bytes{demo-0}: 2900-5x120
    fires: []

RadonDBLongTransaction:
  - when: a transaction stays open
    at: 31m
    series:
      radondb_mysqld_oldest_transaction_seconds{demo-0}: 0+60x31
    fires: ["{demo-0}"]
  - when: it committed after 20 minutes
    at: 31m
    series:
      radondb_mysqld_oldest_transaction_seconds{demo-0}: 0+60x20 0+0x11
    fires: []

RadonDBCertificateExpires:
  - when: one member still uses a certificate with 20 days left
    at: 11m
    series:
      radondb_certificate_expiry_timestamp_seconds{demo-0}: 1728000
      radondb_certificate_expiry_timestamp_seconds{demo-1}: 31536000
    fires: ["{demo}"]
  - when: 120 days are left, and the renewal is about to start
    at: 11m
    series:
      radondb_certificate_expiry_timestamp_seconds{demo-0}: 10368000
    fires: []

RadonDBServerCertificateExpires:
  - when: a certificate for 90 days has 10 days left
    at: 11m
    series:
      mysql_global_status_ssl_server_not_before{demo-0,job="radondb-system/radondb-members"}: -6912000
      mysql_global_status_ssl_server_not_after{demo-0,job="radondb-system/radondb-members"}: 864000
    fires: ["{demo}"]
  - when: a certificate for one day has 9 hours left
    at: 11m
    series:
      mysql_global_status_ssl_server_not_before{demo-0,job="radondb-system/radondb-members"}: -54000
      mysql_global_status_ssl_server_not_after{demo-0,job="radondb-system/radondb-members"}: 32400
    fires: []

RadonDBWebhookCertificateExpires:
  - when: 10 days are left
    at: 11m
    series:
      radondb_webhook_certificate_expiry_timestamp_seconds{namespace="radondb-system",pod="a"}: 864000
    fires: ['{namespace="radondb-system"}']
  - when: 30 days are left, and another pod has not loaded a certificate yet
    at: 11m
    series:
      radondb_webhook_certificate_expiry_timestamp_seconds{namespace="radondb-system",pod="a"}: 2592000
      radondb_webhook_certificate_expiry_timestamp_seconds{namespace="radondb-system",pod="b"}: 0
    fires: []

RadonDBLinkCertificateExpires:
  - when: 60 days are left
    at: 11m
    series:
      radondb_link_certificate_expiry_timestamp_seconds{demo-0}: 5184000
    fires: ["{demo}"]
  - when: a year is left
    at: 11m
    series:
      radondb_link_certificate_expiry_timestamp_seconds{demo-0}: 31536000
    fires: []

RadonDBClockSkew:
  - when: a clock stays wrong
    at: 11m
    series:
      radondb_automation_condition{demo,condition="ClockSkew",reason="ClocksDiffer"}: 1
    fires: ["{demo}"]
  - when: a new node synchronizes its clock
    at: 11m
    series:
      radondb_automation_condition{demo,condition="ClockSkew",reason="ClocksDiffer"}: 1x3 stale
    fires: []

RadonDBUpdateAvailable:
  - when: a cluster keeps an older patch
    at: 61m
    series:
      radondb_automation_condition{demo,condition="UpdateAvailable",reason="NewerPatch"}: 1
    fires: ["{demo}"]
  - when: the update waits for the maintenance window
    at: 61m
    series:
      radondb_automation_condition{demo,condition="UpdateAvailable",reason="UpdatePending"}: 1
    fires: []

RadonDBOutOfMemory:
  - when: a member was killed for lack of memory
    at: 1m
    series:
      radondb_automation_condition{demo,condition="OutOfMemory",reason="OOMKilled"}: 1
    fires: ["{demo}"]
  - when: the condition has expired
    at: 62m
    series:
      radondb_automation_condition{demo,condition="OutOfMemory",reason="OOMKilled"}: 1x60 stale
    fires: []
