apiVersion: v1
kind: Secret
metadata:
  name: demo-credentials
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    radondb.com/applied: 923f300199b33ac9
  ownerReferences:
    - apiVersion: radondb.com/v1
      kind: MysqlCluster
      name: demo
      uid: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      controller: true
      blockOwnerDeletion: true
type: Opaque
data:
  username: YXBw
  password: bm90LXJhbmRvbQ==
  database: YXBw
  host: ZGVtby1wcmltYXJ5LnNob3Auc3Zj
  replicas-host: ZGVtby1yZXBsaWNhcy5zaG9wLnN2Yw==
  port: MzMwNg==
