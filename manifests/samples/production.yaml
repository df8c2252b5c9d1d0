# A production cluster: sized, spread over zones, and protected from deletion.
# Every field: docs/reference/api.md, or `kubectl explain myc.spec`.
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
    # It can grow later, where the storage class allows it, and never shrink.
    size: 50Gi
    # The volumes stay when the cluster is deleted.
    reclaimPolicy: Retain
  ha:
    # Replicas sync each transaction to disk before they acknowledge it.
    durability: strict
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
