{{- /* These have no sync wave: an application in an earlier one would wait forever for its Secret. */}}
{{- if ne (toString .Values.enabled) "false" }}
{{- $clusterRef := dict "name" (include "radondb-mysql-cluster.name" .) }}
{{- range $section, $kind := dict "databases" "MysqlDatabase" "users" "MysqlUser" "backupSchedules" "BackupSchedule" }}
  {{- $keys := dict }}
  {{- range $key, $given := index $.Values $section }}
    {{- if not (kindIs "map" $given) }}{{ continue }}{{ end }}
    {{- $name := include "radondb-mysql-cluster.objectName" (list $ $key) }}
    {{- if hasKey $keys $name }}
      {{- fail (printf "The keys %q and %q of %s both give the object name %s. Change one of them." (get $keys $name) $key $section $name) }}
    {{- end }}
    {{- $_ := set $keys $name $key }}
    {{- if hasKey $given "clusterRef" }}
      {{- fail (printf "Remove %s.%s.clusterRef, because the chart sets it." $section $key) }}
    {{- end }}
    {{- $spec := set (deepCopy $given) "clusterRef" $clusterRef }}
    {{- if eq $section "databases" }}
      {{- $_ := set $spec "name" ($spec.name | default $key) }}
    {{- else if eq $section "users" }}
      {{- $_ := set $spec "user" ($spec.user | default $key) }}
      {{- $_ := set $spec "connectionSecretName" (include "radondb-mysql-cluster.secretName" (list $ $key)) }}
    {{- else if not ($.Values.cluster).backup }}
      {{- fail (printf "backupSchedules.%s needs a store. Set cluster.backup.store." $key) }}
    {{- end }}
---
{{ include "radondb-mysql-cluster.object" (dict "root" $ "kind" $kind "name" $name "spec" $spec) }}
  {{- end }}
{{- end }}
{{- end }}
