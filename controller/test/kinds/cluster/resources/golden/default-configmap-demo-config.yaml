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
    radondb.com/applied: bd6c41000eb50622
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
      "bootstrap": true,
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
        "enabled": true,
        "delayMs": 0
      },
      "maxLagMs": 30000,
      "binlogRetention": {
        "maxAgeMs": 2592000000
      },
      "durability": "standard",
      "mysql": {
        "version": "9.7",
        "config": {},
        "memoryBytes": null
      },
      "dynamicRevision": "6d4b7141337d9861",
      "restartRevision": "da3a4069eb37d7ef",
      "online": {
        "restartRevision": "da3a4069eb37d7ef",
        "dynamicRevision": "6d4b7141337d9861"
      }
    }
