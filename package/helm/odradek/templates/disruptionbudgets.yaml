{{- if .Values.disruptionBudget.enabled }}
{{- range splitList " " (include "odradek.roles" .) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "odradek.metadata" (list $ (print "-" .)) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "odradek.poolSelector" (dict "root" $ "role" .) | nindent 6 }}
{{- end }}
{{- end }}
