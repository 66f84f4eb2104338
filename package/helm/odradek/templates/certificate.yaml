{{- if .Values.tls.issuerRef }}
{{- $names := list (print "*." (include "odradek.domain" .)) (include "odradek.bootstrapHost" .) }}
{{- $names = concat $names (list (include "odradek.name" .) (print (include "odradek.name" .) "." .Release.Namespace ".svc")) }}
{{- if and (ne .Values.external.type "none") .Values.external.host }}
{{- range until (int .Values.brokers.count) }}
{{- $names = append $names (replace "{id}" (toString .) $.Values.external.host) }}
{{- end }}
{{- end }}
{{- if (.Values.external.ingress).enabled }}{{ $names = append $names .Values.external.ingress.bootstrapHost }}{{ end }}
{{- /* Clients compare an IP address only with entries of that type (RFC 9525). */}}
{{- $dnsNames := list }}
{{- $addresses := list }}
{{- range concat $names (.Values.tls.extraDnsNames | default list) | uniq }}
{{- if regexMatch `^[0-9]+(\.[0-9]+){3}$|:.*:` . }}
{{- $addresses = append $addresses (trimAll "[]" .) }}
{{- else }}
{{- $dnsNames = append $dnsNames . }}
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
  dnsNames: {{- toYaml $dnsNames | nindent 4 }}
  {{- with $addresses }}
  ipAddresses: {{ toJson . }}
  {{- end }}
  usages: [digital signature, key encipherment, server auth, client auth]
  privateKey: {encoding: PKCS8, rotationPolicy: Always}
{{- end }}
