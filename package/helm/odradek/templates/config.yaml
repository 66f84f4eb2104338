{{- /*
Helm deletes what is no longer rendered, so earlier configurations are rendered again while pods mount them. With
helm.sh/resource-policy they would accumulate instead.
*/}}
{{- range $role := splitList " " (include "odradek.roles" .) }}
{{- $pool := dict "root" $ "role" $role }}
{{- $current := include "odradek.configName" $pool }}
{{- range $name := print (include "odradek.mountedConfigs" $pool) $current | splitList " " | uniq }}
{{- range $kind, $data := include "odradek.config" $pool | fromJson }}
{{- if ne $name $current }}
{{- $installed := lookup "v1" $kind $.Release.Namespace $name }}
{{- /* A user's own Secret can have the same name as a ConfigMap of the chart's first release, which has no hash. */}}
{{- $isOurs := dig "metadata" "labels" "app.kubernetes.io/name" "" $installed | eq "odradek" }}
{{- $data = and $isOurs $installed.data }}
{{- end }}
{{- if $data }}
---
apiVersion: v1
kind: {{ $kind }}
metadata:
  {{- include "odradek.metadata" (list $ (trimPrefix (include "odradek.name" $) $name)) | nindent 2 }}
  annotations:
    {{- include "odradek.neverPrune" $ | nindent 4 }}
    argocd.argoproj.io/compare-options: IgnoreExtraneous
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
