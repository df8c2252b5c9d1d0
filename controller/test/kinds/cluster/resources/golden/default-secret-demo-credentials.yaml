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
    radondb.com/applied: ba4da6e8f09d74e1
type: Opaque
data:
  username: YXBw
  password: bm90LXJhbmRvbQ==
  database: YXBw
  host: ZGVtby1wcmltYXJ5LnNob3Auc3Zj
  replicas-host: ZGVtby1yZXBsaWNhcy5zaG9wLnN2Yw==
  port: MzMwNg==
