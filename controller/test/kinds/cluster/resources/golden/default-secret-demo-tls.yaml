apiVersion: v1
kind: Secret
metadata:
  name: demo-tls
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    radondb.com/applied: 543b2e85e6559906
type: Opaque
data:
  ca.crt: Q0E=
  demo-0.crt: Q0VSVA==
  demo-0.key: S0VZ
