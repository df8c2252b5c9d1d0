apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo
  namespace: shop
  labels:
    app.kubernetes.io/name: mysql
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: radondb-mysql
    radondb.com/cluster: demo
  annotations:
    radondb.com/applied: 1b826083110d3c8c
  ownerReferences:
    - apiVersion: radondb.com/v1
      kind: MysqlCluster
      name: demo
      uid: 5d0a4c5e-0d8f-4c7e-9a57-0f6f6b9f2c11
      controller: true
      blockOwnerDeletion: true
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: mysql
      radondb.com/cluster: demo
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - protocol: TCP
          port: 3306
        - protocol: TCP
          port: 6446
        - protocol: TCP
          port: 6447
        - protocol: TCP
          port: 9104
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: mysql
              radondb.com/cluster: demo
      ports:
        - protocol: TCP
          port: 2380
        - protocol: TCP
          port: 6448
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: mysql
              radondb.com/cluster: demo
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: radondb-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: radondb-controller
      ports:
        - protocol: TCP
          port: 8443
