apiVersion: radondb.com/v1
kind: Backup
metadata:
  name: before-upgrade
  generation: 1
spec:
  clusterRef:
    name: demo
status:
  observedGeneration: 1
  conditions:
    - type: Ready
      status: "True"
      reason: Completed
      message: The backup is stored.
