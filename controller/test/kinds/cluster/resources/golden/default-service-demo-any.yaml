apiVersion: v1
kind: Service
metadata:
  name: demo-any
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    radondb.com/applied: a7f6d97662d78749
  ownerReferences:
    - apiVersion: radondb.com/v1
      kind: MysqlCluster
      name: demo
      uid: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      controller: true
      blockOwnerDeletion: true
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: mysql
    radondb.com/cluster: demo
    app.kubernetes.io/instance: demo
  ports:
    - name: primary
      port: 3306
      targetPort: 6446
      protocol: TCP
      appProtocol: tcp
    - name: replicas
      port: 3307
      targetPort: 6447
      protocol: TCP
      appProtocol: tcp
