apiVersion: radondb.com/v1
kind: MysqlUser
metadata:
  name: demo
  namespace: shop
  generation: 2
spec:
  clusterRef: { name: demo }
  passwordSecretRef: { name: app }
status:
  observedGeneration: 2
  conditions:
    - type: Ready
      status: "False"
      reason: ClusterIsStandby
      message: "MysqlCluster shop/demo is a standby."
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
