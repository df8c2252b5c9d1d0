# A production cluster with nightly backups, a database and an account. It needs nodes in three
# zones. See docs/guides/production.md for the reasons, and docs/guides/sizing.md for the sizes.
#
# Name your own bucket and StorageClass below, then:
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
    # In Argo CD, it syncs after the operator and before the accounts. Deleting it needs confirmation.
    argocd.argoproj.io/sync-wave: "0"
    argocd.argoproj.io/sync-options: SkipDryRunOnMissingResource=true,Prune=confirm,Delete=confirm
spec:
  replicas: 3
  mysql:
    version: "9.7"
    config:
      max_connections: 500
      # Without this, a REPLACE can leave different child rows on the replicas. Remove it for 8.4.
      innodb_native_foreign_keys: true
    # The InnoDB buffer pool gets half of the memory limit.
    resources:
      requests:
        cpu: "1"
        memory: 4Gi
      limits:
        memory: 4Gi
  storage:
    # Enough for 15 GiB of data, a second copy during a rebuild, and the binary logs.
    size: 50Gi
    # The class must allow volume expansion. Without this field, the default class is used.
    # storageClassName: fast
    expand:
      maximum: 200Gi
    # The volumes are kept when the cluster is deleted.
    reclaimPolicy: Retain
  ha:
    # Replicas sync each transaction to disk before they acknowledge it.
    durability: strict
    # A network stall of a second causes no failover, but a lost node is replaced 3 s later.
    failover:
      delay: 3s
  # Clients must use TLS. The Secret shop-mysql has the CA certificate.
  tls:
    mode: required
  # Two proxy pods keep sessions open through switchovers and rolling restarts.
  routing:
    proxy:
      enabled: true
      # A pod can use about one core. For more load, add replicas (docs/guides/sizing.md).
      resources:
        requests: { cpu: 500m, memory: 384Mi }
  # Without this field, the operator does not restrict which pods connect (docs/guides/security.md).
  # networkPolicy:
  #   clients:
  #     - podSelector: { matchLabels: { app: shop } }
  #   metrics:
  #     - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } }
  # Full backups and a continuous binlog archive (docs/guides/backup.md).
  backup:
    # Older binary logs are deleted, also those from before a restore.
    recoveryWindow: 336h
    store:
      s3:
        bucket: example-mysql-backups
        region: eu-central-1
        credentialsSecret: shop-s3
    # Each backup is compared with a restore of the previous one (docs/guides/prove-recovery.md).
    proveRecovery: true
    # To encrypt them, run `age-keygen -o identity`, keep a copy of that file outside Kubernetes,
    # and run `kubectl create secret generic shop-backup-key --from-file=identity`.
    # encryption:
    #   recipients: [YOUR_PUBLIC_KEY]
    #   identitySecret: shop-backup-key
    # A copy in another account survives the loss of the bucket (docs/guides/second-store.md).
    # copy:
    #   store:
    #     s3: { bucket: example-mysql-copy, region: eu-west-1, credentialsSecret: shop-s3-copy }
  # With this field, applying the file after a disaster restores the data from the store. A new
  # cluster then does not start while the store is unreachable (docs/guides/restore.md).
  # bootstrap:
  #   restore:
  #     optional: true
  # Changes that need a restart wait for this window.
  maintenance:
    schedule: "0 4 * * SAT"
    duration: 3h
  # The rows of the replicas are compared with those of the primary once a week.
  verify:
    schedule: "0 4 * * SUN"
  pod:
    labels:
      team: shop
    # Members can run on nodes that are reserved with this taint.
    tolerations:
      - key: dedicated
        operator: Equal
        value: mysql
        effect: NoSchedule
    # Members must be spread evenly over three zones. They are not scheduled on nodes without a zone label.
    topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
        maxSkew: 1
        minDomains: 3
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
    argocd.argoproj.io/sync-options: SkipDryRunOnMissingResource=true,Prune=confirm,Delete=confirm
spec:
  clusterRef:
    name: shop
  schedule: "0 2 * * *"
  timeZone: Etc/UTC
  # The newest two backups, and point-in-time recovery for 14 days.
  keep:
    last: 2
    for: 336h
---
apiVersion: radondb.com/v1
kind: MysqlDatabase
metadata:
  name: shop
  labels:
    team: shop
  annotations:
    argocd.argoproj.io/sync-wave: "1"
    argocd.argoproj.io/sync-options: SkipDryRunOnMissingResource=true,Prune=confirm,Delete=confirm
spec:
  clusterRef:
    name: shop
---
# The operator writes the address, a generated password and the CA certificate to the Secret shop-mysql.
apiVersion: radondb.com/v1
kind: MysqlUser
metadata:
  name: shop
  labels:
    team: shop
  annotations:
    argocd.argoproj.io/sync-wave: "1"
    argocd.argoproj.io/sync-options: SkipDryRunOnMissingResource=true
spec:
  clusterRef:
    name: shop
  grants:
    - schema: shop
      privileges: [ALL]
