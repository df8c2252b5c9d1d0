apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: demo
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    radondb.com/applied: 9c603aef0b8abaa3
  ownerReferences:
    - apiVersion: radondb.com/v1
      kind: MysqlCluster
      name: demo
      uid: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      controller: true
      blockOwnerDeletion: true
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: mysql
      radondb.com/cluster: demo
    matchExpressions:
      - key: radondb.com/reader
        operator: DoesNotExist
