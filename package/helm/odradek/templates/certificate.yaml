{{- if .Values.tls.issuerRef }}
{{- $names := list (print "*." (include "odradek.domain" .)) (include "odradek.bootstrapHost" .) }}
{{- $names = concat $names (list (include "odradek.name" .) (print (include "odradek.name" .) "." .Release.Namespace ".svc")) }}
{{- if and (ne .Values.external.type "none") .Values.external.host }}
{{- range until (int .Values.brokers.count) }}
{{- $names = append $names (replace "{id}" (toString .) $.Values.external.host) }}
{{- end }}
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "odradek.metadata" (list . "") | nindent 2 }}
spec:
  secretName: {{ quote .Values.tls.secretName }}
  issuerRef: {{- toYaml .Values.tls.issuerRef | nindent 4 }}
  commonName: {{ include "odradek.name" . }}
  dnsNames: {{- concat $names (.Values.tls.extraDnsNames | default list) | uniq | toYaml | nindent 4 }}
  usages: [digital signature, key encipherment, server auth, client auth]
  privateKey: {encoding: PKCS8, rotationPolicy: Always}
{{- end }}
