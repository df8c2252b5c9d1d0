{{- if ne (toString .Values.enabled) "false" }}
{{- $spec := .Values.cluster | default dict }}
{{- $annotations := dict }}
{{- if $spec.deletionProtection }}
{{- /* The API server would refuse the deletion, and the uninstall would stop halfway. */}}
{{- $annotations = dict "helm.sh/resource-policy" "keep" }}
{{- end }}
{{- $name := include "radondb-mysql-cluster.name" . }}
{{ include "radondb-mysql-cluster.object" (dict "root" . "kind" "MysqlCluster" "name" $name "spec" $spec "annotations" $annotations) }}
{{- end }}
