apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: demo
spec:
  replicas: 1
