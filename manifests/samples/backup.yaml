# A cluster with a nightly backup and point-in-time recovery for 14 days. See docs/guides/backup.md.
#
#   kubectl create secret generic shop-s3 \
#     --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
#   kubectl apply -f manifests/samples/backup.yaml
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: shop
spec:
  replicas: 3
  backup:
    store:
      s3:
        bucket: example-mysql-backups
        region: eu-central-1
        credentialsSecret: shop-s3
---
apiVersion: radondb.com/v1
kind: BackupSchedule
metadata:
  name: shop-nightly
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  clusterRef:
    name: shop
  schedule: "0 2 * * *"
  timeZone: Europe/Berlin
  keep:
    last: 2
    for: 336h
