# For the Prometheus operator: kubectl apply -k manifests/monitoring. See docs/guides/monitor.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: radondb-system
resources:
  - pod-monitor.yaml
  - rules.yaml
configMapGenerator:
  - name: radondb-dashboards
    files:
      - dashboards/radondb-cluster.json
      - dashboards/radondb-fleet.json
    options:
      disableNameSuffixHash: true
      labels:
        app.kubernetes.io/name: radondb-mysql
        # Grafana's dashboard sidecar loads ConfigMaps with this label.
        grafana_dashboard: "1"
