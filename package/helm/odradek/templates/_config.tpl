{{/*
A pool's ConfigMap and Secret. Kubernetes updates mounted files in place, so both are named after their content. A pod therefore
keeps the configuration of its own revision, whether an update is rejected, stalls or is still in progress.
*/}}

{{/* Takes a pool. Returns the data of each object by its kind, as JSON. */}}
{{- define "odradek.config" -}}
{{- $properties := include "odradek.properties" . | fromJson -}}
{{- $public := merge (dict "server.properties" $properties.public) ((.root.Files.Glob "files/*.sh").AsConfig | fromYaml) -}}
{{- $secret := dict -}}
{{- with $properties.secret }}{{ $_ := set $secret "server.properties" (b64enc .) }}{{ end -}}
{{- with .root.Values.jvmOptions -}}
{{- /* Kubernetes does not expand $(VARIABLE) in a value from a Secret. */ -}}
{{- if and (include "odradek.hasSecret" .) (not (contains "$(" .)) }}{{ $_ := set $secret "jvm-options" (b64enc .) }}{{ end -}}
{{- end -}}
{{ dict "ConfigMap" $public "Secret" $secret | toJson }}
{{- end }}

{{/* Takes a pool. */}}
{{- define "odradek.configName" -}}
{{ include "odradek.name" .root }}-{{ .role }}-{{ include "odradek.config" . | sha256sum | trunc 10 }}
{{- end }}

{{/*
Takes text with assignments, such as a line of server.properties. Returns "true" if a name, a URL or a PEM block in it suggests a
secret. A false match only moves the text to the Secret.
*/}}
{{- define "odradek.hasSecret" -}}
{{- $name := `(passw|pwd|passphrase|secret|credential|jaas|authorization|header)[\w.-]*|pass|token|key|key\.id|user\.info|connection\.string|sig` -}}
{{- if regexMatch (printf `(?i)(%s)\s*=|://\S*@|PRIVATE.KEY` $name) . }}true{{ end -}}
{{- end }}

{{/* Takes a pool. Returns the names of the configurations that its existing pods mount, separated by spaces. */}}
{{- define "odradek.mountedConfigs" -}}
{{- $pattern := printf "^%s-%s-[0-9]+$" (include "odradek.name" .root) .role -}}
{{- range (lookup "v1" "Pod" .root.Release.Namespace "").items -}}
{{- if regexMatch $pattern .metadata.name -}}
{{- range .spec.volumes }}{{ if eq .name "config" }}{{ .configMap.name }} {{ end }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Annotations that keep GitOps tools from deleting an object when it is no longer rendered. */}}
{{- define "odradek.neverPrune" -}}
argocd.argoproj.io/sync-options: Prune=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}
