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
      status: "False"
      reason: StoreFull
      message: The store is full.
    - type: Stalled
      status: "True"
      reason: StoreFull
      message: The store is full.
