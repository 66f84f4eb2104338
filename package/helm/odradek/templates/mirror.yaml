{{- /* Takes an option and a string or a list, and repeats the option for each item. */}}
{{- define "odradek.mirrorNames" }}
{{- $option := first . }}
{{- with index . 1 }}
{{- range kindIs "string" . | ternary (list .) . }}
            - {{ print $option "=" . | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- if (.Values.mirror).enabled }}
{{- $mirror := .Values.mirror }}
{{- if not $mirror.topics }}{{ fail "mirror.enabled needs mirror.topics" }}{{ end }}
{{- $selector := include "odradek.mirrorSelector" . | fromYaml }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "odradek.metadata" (list . "-mirror") | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (dict) $selector (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "odradek.name" . }}
      {{- include "odradek.commonPodFields" (dict "root" . "role" "broker") | nindent 6 }}
      containers:
        - name: mirror
          image: {{ include "odradek.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- /* The client properties can then name the Secret's other files by relative paths. */}}
          workingDir: /etc/odradek/mirror
          command:
            - odradek-mirror.sh
            - --source=/etc/odradek/mirror/source.properties
            - --target=/etc/odradek/mirror/target.properties
            - run
            {{- include "odradek.mirrorNames" (list "--topics" $mirror.topics) }}
            {{- include "odradek.mirrorNames" (list "--exclude-topics" $mirror.excludeTopics) }}
            {{- include "odradek.mirrorNames" (list "--groups" $mirror.groups) }}
            {{- include "odradek.mirrorNames" (list "--exclude-groups" $mirror.excludeGroups) }}
            {{- with $mirror.replicationFactor }}
            - --replication-factor={{ int . }}
            {{- end }}
            {{- with $mirror.bytesPerSecond }}
            - --rate={{ int64 . }}
            {{- end }}
            - --metrics=:9405
          ports:
            - {name: metrics, containerPort: 9405}
          {{- /* The port opens when the check has passed. */}}
          readinessProbe: {tcpSocket: {port: metrics}}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{- toYaml ($mirror.resources | default dict) | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: clients, mountPath: /etc/odradek/mirror, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: clients
          secret: {secretName: {{ required "mirror.enabled needs mirror.secretName" $mirror.secretName | quote }}, defaultMode: 0440}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "odradek.metadata" (list . "-mirror") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 9405}]
      {{- with .Values.networkPolicy.http }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- if .Values.monitoring.podMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "odradek.metadata" (list . "-mirror") | nindent 2 }}
    {{- with .Values.monitoring.podMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  podMetricsEndpoints:
    - {port: metrics, path: /metrics, interval: {{ .Values.monitoring.podMonitor.interval }}}
{{- end }}
{{- end }}
