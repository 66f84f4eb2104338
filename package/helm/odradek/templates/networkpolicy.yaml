{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "odradek.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "odradek.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "odradek.selector" . | nindent 14 }}
    - ports: [{port: 9092}{{ if (.Values.registry).enabled }}, {port: 8081}{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if (.Values.mirror).enabled }}
    - ports: [{port: 9092}]
      from:
        - podSelector:
            matchLabels: {{- include "odradek.mirrorSelector" . | nindent 14 }}
    {{- end }}
    - ports: [{port: 9404}]
      {{- with .Values.networkPolicy.http }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if ne .Values.external.type "none" }}
    - ports: [{port: 9094}]
    {{- end }}
{{- end }}
