# A production cluster: sized, spread over zones, backed up, and protected from deletion.
# Every field: docs/reference/api.md, or `kubectl explain myc.spec`.
#
# Name your own bucket below, then:
#   kubectl create secret generic shop-s3 \
#     --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
#   kubectl apply -f manifests/samples/production.yaml
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: shop
  labels:
    team: shop
  annotations:
    # Argo CD: after the operator (wave -1), before accounts (wave 1). Pruning or deleting it needs confirmation.
    argocd.argoproj.io/sync-wave: "0"
    argocd.argoproj.io/sync-options: SkipDryRunOnMissingResource=true,Prune=confirm,Delete=confirm
spec:
  replicas: 3
  mysql:
    version: "9.7"
    config:
      max_connections: 500
      innodb_redo_log_capacity: 2G
    # InnoDB takes half of the memory limit for its buffer pool.
    resources:
      requests:
        cpu: "1"
        memory: 4Gi
      limits:
        memory: 4Gi
  storage:
    # A larger size expands the volumes, and a smaller one replaces them (docs/guides/storage.md).
    size: 50Gi
    # The volumes stay when the cluster is deleted.
    reclaimPolicy: Retain
  ha:
    # Replicas sync each transaction to disk before they acknowledge it.
    durability: strict
  # Full backups and a continuous binlog archive (docs/guides/backup.md).
  backup:
    store:
      s3:
        bucket: example-mysql-backups
        region: eu-central-1
        credentialsSecret: shop-s3
  accounts:
    # MysqlUsers and MysqlDatabases of these namespaces can also refer to this cluster.
    namespaces:
      from: Selector
      selector:
        matchLabels:
          team: shop
  routing:
    service:
      type: ClusterIP
  pod:
    labels:
      team: shop
    tolerations:
      - key: dedicated
        operator: Equal
        value: mysql
        effect: NoSchedule
    # No two members in one zone; more than one on a node only when there is no other.
    topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
        maxSkew: 1
      - topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        maxSkew: 1
  # `kubectl delete` is refused until this is false.
  deletionProtection: true
---
apiVersion: radondb.com/v1
kind: BackupSchedule
metadata:
  name: shop-nightly
  labels:
    team: shop
  annotations:
    argocd.argoproj.io/sync-wave: "1"
    argocd.argoproj.io/sync-options: SkipDryRunOnMissingResource=true
spec:
  clusterRef:
    name: shop
  schedule: "0 2 * * *"
  timeZone: Etc/UTC
  # The newest two backups, and point-in-time recovery for 14 days.
  keep:
    last: 2
    for: 336h
