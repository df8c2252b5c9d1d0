apiVersion: radondb.com/v1
kind: Restore
metadata:
  name: before-drop
  generation: 1
spec:
  clusterRef:
    name: demo
  clusterId: 7c9e6679-7425-40de-944b-e07fc1f90ae7
status:
  observedGeneration: 1
  conditions:
    - type: Ready
      status: "True"
      reason: Restored
      message: "The data is restored."
