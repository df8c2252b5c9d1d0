# A cluster with a nightly backup and point-in-time recovery for 14 days. See docs/guides/backup.md.
#
#   kubectl create secret generic billing-s3 \
#     --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
#   kubectl apply -f manifests/samples/backup.yaml
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: billing
spec:
  replicas: 3
  backup:
    # Older binary logs are deleted, also those from before a restore.
    recoveryWindow: 336h
    store:
      s3:
        bucket: example-mysql-backups
        region: eu-central-1
        credentialsSecret: billing-s3
---
apiVersion: radondb.com/v1
kind: BackupSchedule
metadata:
  name: billing-nightly
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  clusterRef:
    name: billing
  schedule: "0 2 * * *"
  timeZone: Europe/Berlin
  keep:
    last: 2
    for: 336h
