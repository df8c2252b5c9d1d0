apiVersion: v1
kind: Secret
metadata:
  name: demo-internal
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    radondb.com/applied: 55439cd5660ace99
type: Opaque
data:
  agent: bm90LXJhbmRvbQ==
  replication: bm90LXJhbmRvbQ==
