# Three voters and two read replicas, for reporting or read scaling.
# For delayed replicas, set delay: 1h. They are not behind a Service: connect to reports-reader-0.
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: reports
spec:
  replicas: 3
  readers:
    replicas: 2
    delay: 0s
    # Defaults to mysql.resources.
    resources:
      limits:
        memory: 2Gi
  ha:
    # A replica that lags more is removed from the read Services until it catches up.
    maxLag: 10s
