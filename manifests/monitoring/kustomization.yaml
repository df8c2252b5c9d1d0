# For the Prometheus operator: kubectl apply -k manifests/monitoring. docs/guides/monitor.md says what each alert asks of you.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: radondb-system
resources:
  - pod-monitor.yaml
  - rules.yaml
