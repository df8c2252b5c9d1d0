apiVersion: v1
kind: Service
metadata:
  name: demo-replicas
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    cloud/internal: "true"
    radondb.com/applied: 09308fe037d08c00
  ownerReferences:
    - apiVersion: radondb.com/v1
      kind: MysqlCluster
      name: demo
      uid: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      controller: true
      blockOwnerDeletion: true
spec:
  type: LoadBalancer
  selector:
    app.kubernetes.io/name: mysql
    radondb.com/cluster: demo
    radondb.com/role: replica
  ports:
    - name: mysql
      port: 3306
      targetPort: 3306
      protocol: TCP
      appProtocol: tcp
