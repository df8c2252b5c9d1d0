# A schema and two accounts in the cluster of cluster.yaml. Their passwords are in Secrets:
#
#   kubectl create secret generic orders --from-literal=password="$(openssl rand -hex 16)"
#   kubectl create secret generic reports --from-literal=password="$(openssl rand -hex 16)"
#   kubectl apply -f manifests/samples/account.yaml
#
# Updating a Secret changes the password. In Argo CD, these objects sync after the cluster (wave 0).
apiVersion: radondb.com/v1
kind: MysqlDatabase
metadata:
  name: orders
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  clusterRef:
    name: demo
  characterSet: utf8mb4
  collation: utf8mb4_0900_ai_ci
  # The schema and its tables stay when this object is deleted.
  reclaimPolicy: Retain
---
# The application: everything in its own schema. What is not declared here is revoked.
apiVersion: radondb.com/v1
kind: MysqlUser
metadata:
  name: orders
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  clusterRef:
    name: demo
  hosts:
    - "%"
  grants:
    - privileges: [ALL]
      schema: orders
  limits:
    maxUserConnections: 100
  passwordSecretRef:
    name: orders
    key: password
  # The account is dropped when this object is deleted.
  reclaimPolicy: Delete
---
# Reports: reads two columns of one table, from one network, over TLS.
apiVersion: radondb.com/v1
kind: MysqlUser
metadata:
  name: reports
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  clusterRef:
    name: demo
  user: reports_ro
  hosts:
    # To connect through the Service demo-any, this must also include the member pods.
    - 10.0.0.0/8
  grants:
    - privileges: [SELECT]
      schema: orders
      table: orders
      columns: [id, total]
    - privileges: [SHOW VIEW]
      schema: orders
  tls:
    require: ssl
  passwordSecretRef:
    name: reports
