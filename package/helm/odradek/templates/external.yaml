{{- $external := .Values.external }}
{{- if ne $external.type "none" }}
{{- /* The ID -1 stands for the bootstrap Service. */}}
{{- range $id := untilStep -1 (int .Values.brokers.count) 1 }}
{{- $isBootstrap := lt $id 0 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "odradek.metadata" (list $ ($isBootstrap | ternary "-external" (print "-external-" $id))) | nindent 2 }}
  {{- with $isBootstrap | ternary $external.bootstrapAnnotations $external.annotations }}
  annotations:
    {{- range $name, $value := . }}
    {{ $name }}: {{ replace "{id}" (toString $id) $value | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  selector:
    {{- include "odradek.poolSelector" (dict "root" $ "role" "broker") | nindent 4 }}
  {{- if not $isBootstrap }}
    statefulset.kubernetes.io/pod-name: {{ include "odradek.name" $ }}-broker-{{ $id }}
  {{- /* A broker can lead partitions before it is in sync in all of them. */}}
  publishNotReadyAddresses: true
  {{- end }}
  {{- if and (eq $external.type "LoadBalancer") $external.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson $external.sourceRanges }}
  {{- end }}
  {{- with $external.loadBalancerClass }}
  loadBalancerClass: {{ quote . }}
  {{- end }}
  {{- with $external.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  ports:
    - name: tcp-external
      port: {{ include "odradek.externalPort" $ }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.firstNodePort 1 $id }}
      {{- end }}
{{- end }}
{{- end }}
