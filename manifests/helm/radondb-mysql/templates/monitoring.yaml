{{- /* helm upgrade --reuse-values from an earlier chart has no monitoring values. */}}
{{- range $part, $resources := .Files.Get "monitoring.yaml" | fromYaml }}
{{- $values := get ($.Values.monitoring | default dict) $part | default dict }}
{{- if $values.enabled }}
{{- range $resources }}
{{- $_ := set .metadata "namespace" ($values.namespace | default $.Release.Namespace) }}
{{- $_ := set .metadata "labels" (merge .metadata.labels ($values.labels | default dict)) }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
{{- end }}
