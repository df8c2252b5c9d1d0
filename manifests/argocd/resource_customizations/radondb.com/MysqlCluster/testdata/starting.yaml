apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: demo
  namespace: shop
  generation: 2
spec:
  replicas: 3
status:
  observedGeneration: 2
  primary: demo-0
  conditions:
    - type: Ready
      status: "False"
      reason: Starting
      message: The first primary has not been elected yet.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Reconciling
      status: "True"
      reason: Starting
      message: The first primary has not been elected yet.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Stalled
      status: "False"
      reason: Progressing
      message: No manual action is required.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Available
      status: "False"
      reason: Starting
      message: The first primary has not been elected yet.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
