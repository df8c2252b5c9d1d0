apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-demo-0
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
    radondb.com/cluster-id: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
spec:
  resources:
    requests:
      storage: 10Gi
