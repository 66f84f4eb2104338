{{/*
Takes a pool. OpenShift assigns the user and group IDs itself, and rejects the chart's defaults. A parent chart cannot remove
them with null in Helm 4.2. Pods that OpenShift has already admitted with a fixed user keep it, because that user owns their files.
*/}}
{{- define "odradek.podSecurityContext" -}}
{{- $context := .root.Values.podSecurityContext | default dict -}}
{{- $isOpenShift := .root.Values.openShift -}}
{{- if not (kindIs "bool" $isOpenShift) -}}
{{- $set := include "odradek.installedSet" . | fromJson -}}
{{- $hasFixedUser := and (dig "status" "replicas" 0 $set) (dig "spec" "template" "spec" "securityContext" "runAsUser" 0 $set) -}}
{{- $isOpenShift = and (.root.Capabilities.APIVersions.Has "security.openshift.io/v1") (not $hasFixedUser) -}}
{{- end -}}
{{- range list "runAsUser" "runAsGroup" "fsGroup" -}}
{{- if and $isOpenShift (eq (get $context . | int) 1000) }}{{ $context = omit $context . }}{{ end -}}
{{- end -}}
{{ toYaml $context }}
{{- end }}

{{/* Returns the properties with which a Kafka tool authenticates to the replication listener as a node. */}}
{{- define "odradek.nodeClientProperties" -}}
security.protocol={{ include "odradek.protocol" . }}
{{- if .Values.tls.secretName }}
config.providers=dir,env
config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
ssl.truststore.type=PEM
ssl.truststore.location=/etc/odradek/tls/ca.crt
{{- if .Values.auth.secretName }}
{{- $user := first .Values.auth.nodeUsers }}
sasl.mechanism=PLAIN
sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="{{ $user }}" password="${dir:/etc/odradek/passwords:{{ $user }}}";
{{- else }}
ssl.keystore.type=PEM
ssl.keystore.key=${dir:/etc/odradek/tls:tls.key}
ssl.keystore.certificate.chain=${dir:/etc/odradek/tls:tls.crt}
{{- if include "odradek.keyPasswordVariable" . }}
ssl.key.password=${env:KAFKA_SSL_KEY_PASSWORD}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Returns the entry of extraEnv with the password of tls.key as JSON, or nothing. */}}
{{- define "odradek.keyPasswordVariable" -}}
{{- range .Values.extraEnv }}{{ if eq .name "KAFKA_SSL_KEY_PASSWORD" }}{{ toJson . }}{{ end }}{{ end -}}
{{- end }}
