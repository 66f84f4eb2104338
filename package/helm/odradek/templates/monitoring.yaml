{{- $monitor := .Values.monitoring.podMonitor }}
{{- if $monitor.enabled }}
{{- /* Unlike a ServiceMonitor on the bootstrap Service, a PodMonitor also covers controllers. */}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "odradek.metadata" (list . "") | nindent 2 }}
    {{- with $monitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "odradek.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      interval: {{ $monitor.interval }}
      relabelings:
        {{- /* The default is the pod's address, which changes at every restart. */}}
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
      {{- with .Values.tls.secretName }}
      scheme: https
      tlsConfig:
        serverName: {{ include "odradek.bootstrapHost" $ }}
        ca: {secret: {name: {{ quote . }}, key: ca.crt}}
        {{- if not $.Values.auth.secretName }}
        {{- /* Without passwords, a separate controller serves metrics only to a client with a certificate. */}}
        cert: {secret: {name: {{ quote . }}, key: tls.crt}}
        keySecret: {name: {{ quote . }}, key: tls.key}
        {{- end }}
      {{- end }}
{{- with .Values.auth.secretName }}
      basicAuth:
        username: {name: {{ include "odradek.name" $ }}-monitor, key: username}
        password: {name: {{ quote . }}, key: {{ quote $monitor.user }}}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "odradek.metadata" (list $ "-monitor") | nindent 2 }}
data:
  username: {{ b64enc $monitor.user }}
{{- end }}
{{- end }}
{{- if .Values.monitoring.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "odradek.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.prometheusRule.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- /* Git on Windows checks out the symbolic link as a file that contains its target's path. */}}
  {{- $groups := (.Files.Get "files/alerts.yml" | fromYaml).groups }}
  groups: {{- required "files/alerts.yml has no rules: replace it with package/monitoring/alerts.yml" $groups | toYaml | nindent 4 }}
{{- end }}
