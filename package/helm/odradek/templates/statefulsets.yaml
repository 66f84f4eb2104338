{{- range $role := splitList " " (include "odradek.roles" .) }}
{{- $pool := dict "root" $ "role" $role }}
{{- $values := get $.Values (print $role "s") }}
{{- $config := dict "server.properties" (include "odradek.properties" $pool) | merge (($.Files.Glob "files/*.sh").AsConfig | fromYaml) }}
{{- $readsNodeLabel := and (eq $role "broker") (eq $.Values.rack.source "nodeLabel") }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "odradek.metadata" (list $ (print "-" $role)) | nindent 2 }}
data: {{- toYaml $config | nindent 2 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "odradek.metadata" (list $ (print "-" $role)) | nindent 2 }}
  annotations:
    odradek.dev/protocol: {{ include "odradek.protocol" $ }}
    odradek.dev/storage: {{ toJson $values.storage | quote }}
spec:
  replicas: {{ $values.count }}
  serviceName: {{ include "odradek.name" $ }}-nodes
  {{- /* No node is ready without a quorum, so pods must start together. Updates still replace one at a time. */}}
  podManagementPolicy: Parallel
  minReadySeconds: {{ $.Values.rollout.minReadySeconds }}
  selector:
    matchLabels: {{- include "odradek.poolSelector" $pool | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "odradek.poolSelector" $pool | fromYaml) ($.Values.podLabels | default dict) | toYaml | nindent 8 }}
      annotations: {{- merge (dict "odradek.dev/config" (toJson $config | sha256sum)) ($.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ include "odradek.name" $ }}
      automountServiceAccountToken: false
      {{- /* A Service named kafka would define variables such as KAFKA_PORT, which the image reads as settings. */}}
      enableServiceLinks: false
      {{- /* The 10 seconds cover the last check and the pause in pre-stop.sh. */}}
      terminationGracePeriodSeconds: {{ add $.Values.rollout.peerWaitSeconds 10 $.Values.rollout.shutdownSeconds }}
      securityContext: {{- toYaml $.Values.podSecurityContext | nindent 8 }}
      {{- with $.Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with $.Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- with $values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity: {{- $values.affinity | default (include "odradek.affinity" $pool | fromYaml) | toYaml | nindent 8 }}
      {{- if ne $.Values.spread.zones "none" }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ eq $.Values.spread.zones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels: {{- include "odradek.poolSelector" $pool | nindent 14 }}
      {{- end }}
      {{- if or $readsNodeLabel $.Values.extraInitContainers }}
      initContainers:
        {{- if $readsNodeLabel }}
        - {{ include "odradek.rackContainer" $pool | indent 10 | trim }}
        {{- end }}
        {{- with $.Values.extraInitContainers }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- end }}
      containers:
        - {{ include "odradek.nodeContainer" $pool | indent 10 | trim }}
      volumes: {{- include "odradek.volumes" $pool | nindent 8 }}
  volumeClaimTemplates:
    {{- range $name, $size := include "odradek.claimSizes" $pool | fromYaml }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: {{ $name }}
        annotations:
          odradek.dev/identity: {{ include "odradek.identity" $ }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ $size }}}
    {{- end }}
{{- end }}
