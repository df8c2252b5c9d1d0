apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: demo
spec:
  replicas: 3
  ha:
    quorumLossPolicy: degrade
    quorumLossTimeout: 30s
