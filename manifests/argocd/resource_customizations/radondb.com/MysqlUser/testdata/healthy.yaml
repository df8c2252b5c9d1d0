apiVersion: radondb.com/v1
kind: MysqlUser
metadata:
  name: orders
  namespace: shop
  generation: 2
spec:
  clusterRef:
    name: demo
  passwordSecretRef:
    name: orders
status:
  observedGeneration: 2
  conditions:
    - type: Ready
      status: "True"
      reason: InForce
      message: The account is as declared.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Reconciling
      status: "False"
      reason: UpToDate
      message: No change is in progress.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Stalled
      status: "False"
      reason: Progressing
      message: No manual action is required.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
