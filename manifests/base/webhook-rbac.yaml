# The webhook writes nothing. It may look whether a cluster that is named exists, to warn when not. To have
# it warn of missing Secrets as well, let it `get` secrets; it asks for their metadata only.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: radondb-webhook
  namespace: radondb-system
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: radondb-webhook
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
rules:
  - apiGroups: [radondb.com]
    resources: [mysqlclusters]
    verbs: [get]
  # To ask whether an author may use the Secrets, ConfigMaps and claims that an object names.
  - apiGroups: [authorization.k8s.io]
    resources: [localsubjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: radondb-webhook
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: radondb-webhook
subjects:
  - kind: ServiceAccount
    name: radondb-webhook
    namespace: radondb-system
---
# For the controller, which makes the webhook's certificates and tells kube-apiserver whom to trust. The
# Secret is within what it may do anyway.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: radondb-webhook-certificates
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    resourceNames: [radondb-webhook]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: radondb-webhook-certificates
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: radondb-webhook-certificates
subjects:
  - kind: ServiceAccount
    name: radondb-controller
    namespace: radondb-system
