# For OpenShift's restricted-v2 security context constraint. Each MysqlCluster also needs
# spec.pod.securityContext.omitDefaultIds: true.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../crds
  - ../../base
patches:
  # OpenShift assigns the IDs from the range of the namespace.
  - target:
      kind: Deployment
    patch: |-
      - op: replace
        path: /spec/template/spec/securityContext
        value: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  # With OwnerReferencesPermissionEnforcement, changing the owner of an object requires permission
  # to delete it. The controller does that for spec.storage.reclaimPolicy.
  - target:
      kind: ClusterRole
      name: radondb-controller
    patch: |-
      - op: add
        path: /rules/-
        value: {apiGroups: [""], resources: [secrets, persistentvolumeclaims], verbs: [delete]}
