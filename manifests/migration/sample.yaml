# A new cluster that copies a running MySQL server and follows it until you cut over.
# docs/guides/migrate.md has the steps. Create the Secret first:
#
#   kubectl create secret generic shop-migration --from-literal=username=migrator \
#     --from-file=password=password.txt --from-file=ca.crt=source-ca.pem
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata:
  name: shop
spec:
  replicas: 3
  storage:
    size: 100Gi
  bootstrap:
    migrate:
      host: mysql.example.com
      credentialsSecret: shop-migration
      tls: VerifyIdentity
  migration:
    maxCopyMiBPerSecond: 50
    # Set this to true once the source is read-only.
    cutOver: false
