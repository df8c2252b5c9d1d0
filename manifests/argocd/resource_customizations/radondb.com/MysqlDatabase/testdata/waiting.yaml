apiVersion: radondb.com/v1
kind: MysqlDatabase
metadata:
  name: orders
  namespace: shop
  generation: 2
spec:
  clusterRef:
    name: demo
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
