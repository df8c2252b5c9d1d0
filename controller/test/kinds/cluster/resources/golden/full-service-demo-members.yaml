apiVersion: v1
kind: Service
metadata:
  name: demo-members
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    radondb.com/applied: 4db2fa7ab31830db
  ownerReferences:
    - apiVersion: radondb.com/v1
      kind: MysqlCluster
      name: demo
      uid: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      controller: true
      blockOwnerDeletion: true
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: mysql
    radondb.com/cluster: demo
  ports:
    - name: mysql
      port: 3306
      targetPort: 3306
      protocol: TCP
      appProtocol: tcp
    - name: raft
      port: 2380
      targetPort: 2380
      protocol: TCP
      appProtocol: tcp
    - name: api
      port: 8443
      targetPort: 8443
      protocol: TCP
      appProtocol: tcp
    - name: metrics
      port: 9104
      targetPort: 9104
      protocol: TCP
      appProtocol: http
