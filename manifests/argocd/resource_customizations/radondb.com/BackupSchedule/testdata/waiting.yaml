apiVersion: radondb.com/v1
kind: BackupSchedule
metadata:
  name: nightly
  generation: 1
spec:
  clusterRef:
    name: demo
  schedule: "0 2 * * *"
status:
  observedGeneration: 1
  conditions:
    - type: Ready
      status: "False"
      reason: ClusterNotFound
      message: The MysqlCluster demo does not exist in this namespace.
