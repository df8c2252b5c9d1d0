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
      reason: ClusterNotFound
      message: There is no MysqlCluster demo yet.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Reconciling
      status: "True"
      reason: ClusterNotFound
      message: There is no MysqlCluster demo yet.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
    - type: Stalled
      status: "False"
      reason: Progressing
      message: No manual action is required.
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
