# One MySQL server: the smallest cluster. It restarts after a crash, but there is no failover.
# You can add members at any time: kubectl scale myc single --replicas=3
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: single
spec:
  replicas: 1
