apiVersion: v1
kind: ConfigMap
metadata:
  name: demo-config
  namespace: shop
  labels:
    velero.io/exclude-from-backup: "true"
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    radondb.com/applied: 75cbf936e32fee45
  ownerReferences:
    - apiVersion: radondb.com/v1
      kind: MysqlCluster
      name: demo
      uid: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      controller: true
      blockOwnerDeletion: true
data:
  cluster.json: |
    {
      "formatVersion": 1,
      "clusterId": "5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11",
      "clusterName": "demo",
      "bootstrap": false,
      "members": [
        {
          "name": "demo-0",
          "raftId": 1,
          "serverId": 1413276160,
          "host": "demo-0.demo-members.shop.svc"
        },
        {
          "name": "demo-1",
          "raftId": 2,
          "serverId": 1413276161,
          "host": "demo-1.demo-members.shop.svc"
        },
        {
          "name": "demo-2",
          "raftId": 3,
          "serverId": 1413276162,
          "host": "demo-2.demo-members.shop.svc"
        }
      ],
      "readers": {
        "members": [
          {
            "name": "demo-reader-0",
            "raftId": 101,
            "serverId": 1413276260,
            "host": "demo-reader-0.demo-members.shop.svc"
          },
          {
            "name": "demo-reader-1",
            "raftId": 102,
            "serverId": 1413276261,
            "host": "demo-reader-1.demo-members.shop.svc"
          }
        ],
        "memoryBytes": 2147483648
      },
      "ports": {
        "mysql": 3306,
        "admin": 33062,
        "primaryProxy": 6446,
        "replicasProxy": 6447,
        "raft": 2380,
        "api": 8443,
        "metrics": 9104
      },
      "failover": {
        "enabled": false,
        "delayMs": 30000
      },
      "maxLagMs": 5000,
      "binlogRetention": {
        "maxAgeMs": 2592000000
      },
      "durability": "strict",
      "mysql": {
        "version": "8.4",
        "config": {
          "max_connections": 500,
          "long_query_time": 0.5,
          "innodb_print_all_deadlocks": true
        },
        "memoryBytes": 8589934592
      },
      "dynamicRevision": "edad3c723c2a1199",
      "restartRevision": "60a751e01c6badf8",
      "online": {
        "restartRevision": "60a751e01c6badf8",
        "dynamicRevision": "edad3c723c2a1199"
      }
    }
