# If false, the chart creates nothing. A parent chart can use this as its dependency's condition.
enabled: true

# The name of the cluster, with at most 40 characters. The default is RELEASE-mysql-ha, or
# RELEASE-ALIAS-ha for a dependency with an alias. Another name gives a new, empty cluster.
clusterName: ""

# The spec of the MysqlCluster. By default, it has three members with 10Gi each.
#   mysql:
#     version: "8.4"
#   storage:
#     size: 50Gi
cluster: {}

# The spec of a MysqlDatabase for each schema name.
#   shop: {}
databases: {}

# The spec of a MysqlUser for each user name. The operator writes the address and a generated
# password to the Secret CLUSTER-USER.
#   shop:
#     grants:
#       - { schema: shop, privileges: [ALL] }
users: {}

# The spec of a BackupSchedule for each name. Set cluster.backup too.
#   nightly:
#     schedule: "0 2 * * *"
backupSchedules: {}

# For the objects above. Those of the members are in cluster.pod.
commonLabels: {}
commonAnnotations: {}

# The pods of `helm test`.
test:
  # An image with the mysql client. The default is cluster.mysql.image, or the stock image.
  image: ""
  # For example, labels that cluster.networkPolicy.clients admits.
  podLabels: {}
