{{/*
Names and labels. A template whose comment says "Takes a pool" is called with a dict of `root`, the chart's context, and `role`,
which is "broker" or "controller". A pool is the pods of one StatefulSet.
*/}}

{{- define "odradek.name" -}}
{{- .Values.fullnameOverride | default (contains "odradek" .Release.Name | ternary .Release.Name (print .Release.Name "-odradek")) -}}
{{- end }}

{{/* The roles that have a pool, separated by spaces. */}}
{{- define "odradek.roles" -}}
broker{{ if .Values.controllers.separate }} controller{{ end }}
{{- end }}

{{/* The domain of the pods' host names. */}}
{{- define "odradek.domain" -}}
{{ include "odradek.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "odradek.bootstrapHost" -}}
{{ include "odradek.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "odradek.image" -}}
{{- with .Values.image -}}
{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end -}}
{{- end }}

{{/*
The default is not random, so that every rendering gives the same ID without access to the cluster. Hexadecimal digits are valid
Base64, and the final "A" leaves the bits beyond the 128th zero.
*/}}
{{- define "odradek.clusterId" -}}
{{- .Values.clusterId | default (print (print .Release.Namespace "/" (include "odradek.name" .) | sha256sum | trunc 21) "A") -}}
{{- end }}

{{- define "odradek.selector" -}}
app.kubernetes.io/name: odradek
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Takes a pool. */}}
{{- define "odradek.poolSelector" -}}
{{ include "odradek.selector" .root }}
app.kubernetes.io/component: {{ .role }}
{{- end }}

{{/* With the nodes' name, the copier would match their Service, PodMonitor and NetworkPolicy. */}}
{{- define "odradek.mirrorSelector" -}}
app.kubernetes.io/name: odradek-mirror
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "odradek.labels" -}}
{{ include "odradek.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ print .Chart.Name "-" .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* The name, namespace and labels of an object. Takes a list of the chart's context and the suffix of the name. */}}
{{- define "odradek.metadata" -}}
{{- $root := first . -}}
name: {{ include "odradek.name" $root }}{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "odradek.labels" $root | nindent 2 }}
{{- end }}

{{/* Takes a pool. Returns its StatefulSet in the cluster as JSON, which is an empty object under `helm template`. */}}
{{- define "odradek.installedSet" -}}
{{ lookup "apps/v1" "StatefulSet" .root.Release.Namespace (print (include "odradek.name" .root) "-" .role) | toJson }}
{{- end }}

{{/* The port of the external Services. An upgrade with --reuse-values may lack the value. */}}
{{- define "odradek.externalPort" -}}
{{ .Values.external.port | default 9094 | int }}
{{- end }}

{{/* The external port that all brokers advertise, unless odradek.firstAdvertisedPort is set. */}}
{{- define "odradek.advertisedPort" -}}
{{- $default := (.Values.external.ingress).enabled | empty | ternary (include "odradek.externalPort" .) 443 -}}
{{ .Values.external.advertisedPort | default $default | int }}
{{- end }}

{{/* The external bootstrap port if each broker advertises its own port, otherwise nothing. */}}
{{- define "odradek.firstAdvertisedPort" -}}
{{- with .Values.external -}}
{{- if .firstAdvertisedPort }}{{ int .firstAdvertisedPort }}
{{- else if and (eq .type "NodePort") (not .advertisedPort) }}{{ int .firstNodePort }}
{{- end -}}
{{- end -}}
{{- end }}
