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
      reason: ApplierStopped
      message: "Writes are accepted. demo-1 has stopped replicating (1032: Can't find record)."
      lastTransitionTime: "2026-11-27T15:00:00Z"
      observedGeneration: 2
