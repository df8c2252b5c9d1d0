# Every member of every cluster. The metrics port is read-only and exposes no secrets.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: radondb-members
  labels:
    app.kubernetes.io/name: radondb-mysql
spec:
  namespaceSelector:
    any: true
  selector:
    matchExpressions:
      - key: radondb.com/cluster
        operator: Exists
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      # An external label of Thanos can overwrite cluster, so mysql_cluster repeats the name.
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_radondb_com_cluster]
          targetLabel: cluster
        - sourceLabels: [__meta_kubernetes_pod_label_radondb_com_cluster]
          targetLabel: mysql_cluster
        - sourceLabels: [__meta_kubernetes_pod_label_radondb_com_reader]
          targetLabel: reader
        # Not the role itself, because that would start new series at every change of primary.
        - sourceLabels: [__meta_kubernetes_pod_label_radondb_com_role]
          regex: delayed
          targetLabel: delayed
          replacement: "true"
---
# The sidecars that spec.monitoring.exporter adds. They are a separate job, so that a running
# exporter does not count as an agent that answers.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: radondb-exporters
  labels:
    app.kubernetes.io/name: radondb-mysql
spec:
  namespaceSelector:
    any: true
  selector:
    matchExpressions:
      - key: radondb.com/cluster
        operator: Exists
  podMetricsEndpoints:
    - port: exporter
      interval: 30s
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_radondb_com_cluster]
          targetLabel: cluster
        - sourceLabels: [__meta_kubernetes_pod_label_radondb_com_cluster]
          targetLabel: mysql_cluster
---
# The pods that spec.routing.proxy adds.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: radondb-proxies
  labels:
    app.kubernetes.io/name: radondb-mysql
spec:
  namespaceSelector:
    any: true
  selector:
    matchExpressions:
      - key: radondb.com/proxy-of
        operator: Exists
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_radondb_com_proxy_of]
          targetLabel: cluster
        - sourceLabels: [__meta_kubernetes_pod_label_radondb_com_proxy_of]
          targetLabel: mysql_cluster
---
# The controller and the webhook.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: radondb-operator
  labels:
    app.kubernetes.io/name: radondb-mysql
spec:
  selector:
    matchExpressions:
      - key: app.kubernetes.io/name
        operator: In
        values: [radondb-controller, radondb-webhook]
  podMetricsEndpoints:
    - port: health
      interval: 30s
      # A series about a cluster keeps that cluster's namespace instead of the operator's.
      honorLabels: true
