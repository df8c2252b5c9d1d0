apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: demo
  namespace: shop
  generation: 2
spec:
  replicas: 0
status:
  observedGeneration: 2
  primary: demo-0
  conditions:
    - type: Ready
      status: "False"
      reason: Hibernated
      message: "spec.replicas is 0: all members are stopped and their volumes are kept."
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Reconciling
      status: "False"
      reason: UpToDate
      message: Nothing to do.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Stalled
      status: "False"
      reason: Progressing
      message: No manual action is required.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
