# The operator in an app of Argo CD together with the clusters: kinds first, then the operator, then (wave 0) clusters,
# then (wave 1) their accounts and schemas, as in samples/.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../crds
  - ../../base
patches:
  - target:
      kind: CustomResourceDefinition
    patch: |-
      - op: add
        path: /metadata/annotations/argocd.argoproj.io~1sync-wave
        value: "-2"
  - target:
      labelSelector: app.kubernetes.io/part-of=radondb-mysql
    patch: |-
      - op: add
        path: /metadata/annotations
        value:
          argocd.argoproj.io/sync-wave: "-1"
