apiVersion: v2
name: store
description: An application that gets its MySQL as a dependency.
version: 1.0.0
dependencies:
  - name: radondb-mysql-cluster
    version: "*"
    alias: mysql
    condition: mysql.enabled
