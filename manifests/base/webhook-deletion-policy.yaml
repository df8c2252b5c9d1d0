# Deletion protection that needs no webhook: kube-apiserver decides by itself.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: radondb-deletion-protection
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups: [radondb.com]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [mysqlclusters]
        scope: Namespaced
  validations:
    - expression: >-
        !has(oldObject.spec.deletionProtection) || oldObject.spec.deletionProtection != true
      messageExpression: >-
        'MysqlCluster "' + oldObject.metadata.name + '": spec.deletionProtection is true, so that nobody deletes it by mistake: set it to false first, then delete it again'
      message: "spec.deletionProtection is true: set it to false first, then delete the cluster again"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: radondb-deletion-protection
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  policyName: radondb-deletion-protection
  validationActions: [Deny]
---
# With its kind every MysqlCluster goes, protected or not, and nobody is asked about each: `kubectl delete -f install.yaml` would do it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: radondb-kinds-protection
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups: [apiextensions.k8s.io]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [customresourcedefinitions]
        scope: Cluster
  matchConditions:
    - name: ours
      expression: oldObject.spec.group == 'radondb.com'
  validations:
    - expression: >-
        has(oldObject.metadata.annotations) &&
        'radondb.com/allow-deletion' in oldObject.metadata.annotations &&
        oldObject.metadata.annotations['radondb.com/allow-deletion'] == 'true'
      message: "deleting the radondb.com CRDs deletes every MysqlCluster, even protected ones: to confirm, annotate it first (kubectl annotate crd NAME radondb.com/allow-deletion=true)"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: radondb-kinds-protection
  labels:
    app.kubernetes.io/name: radondb-webhook
    app.kubernetes.io/part-of: radondb-mysql
spec:
  policyName: radondb-kinds-protection
  validationActions: [Deny]
