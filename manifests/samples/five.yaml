# Five MySQL servers: an acknowledged write survives the loss of any two.
# `strict` makes replicas sync to disk before they acknowledge, which protects against power loss.
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: five
spec:
  replicas: 5
  mysql:
    version: "9.7"
    config:
      max_connections: 500
      innodb_buffer_pool_size: 256M
      transaction_isolation: READ-COMMITTED
  ha:
    durability: strict
