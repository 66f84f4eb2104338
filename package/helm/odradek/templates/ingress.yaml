{{- $ingress := .Values.external.ingress | default dict }}
{{- if $ingress.enabled }}
{{- $service := print (include "odradek.name" .) "-external" }}
{{- $services := dict $ingress.bootstrapHost $service }}
{{- range until (int .Values.brokers.count) }}
{{- $_ := set $services (replace "{id}" (toString .) $.Values.external.host) (print $service "-" .) }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "odradek.metadata" (list . "") | nindent 2 }}
  {{- with $ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  rules:
    {{- range $host, $name := $services }}
    - host: {{ quote $host }}
      http:
        paths:
          {{- /* OpenShift creates no passthrough Route for a rule with a path. */}}
          - pathType: ImplementationSpecific
            backend: {service: {name: {{ $name }}, port: {number: {{ include "odradek.externalPort" $ }}}}}
    {{- end }}
{{- end }}
