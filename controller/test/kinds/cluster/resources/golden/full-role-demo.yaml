apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: demo
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    radondb.com/applied: cd5693ff610c1256
  ownerReferences:
    - apiVersion: radondb.com/v1
      kind: MysqlCluster
      name: demo
      uid: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      controller: true
      blockOwnerDeletion: true
rules:
  - apiGroups:
      - ""
    resources:
      - pods
      - pods/status
    resourceNames:
      - demo-0
      - demo-1
      - demo-2
      - demo-reader-0
      - demo-reader-1
    verbs:
      - patch
  - apiGroups:
      - ""
    resources:
      - namespaces
    resourceNames:
      - shop
    verbs:
      - get
