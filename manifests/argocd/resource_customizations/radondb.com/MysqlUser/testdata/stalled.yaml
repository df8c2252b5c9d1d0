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
      status: "False"
      reason: NamespaceNotAllowed
      message: "The cluster demo does not allow the namespace shop."
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Reconciling
      status: "False"
      reason: UpToDate
      message: No change is in progress.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Stalled
      status: "True"
      reason: NamespaceNotAllowed
      message: "The cluster demo does not allow the namespace shop."
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
