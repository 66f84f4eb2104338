{{- range $role := splitList " " (include "odradek.roles" .) }}
{{- $pool := dict "root" $ "role" $role }}
{{- $values := get $.Values (print $role "s") }}
{{- $readsNodeLabel := and (eq $role "broker") (eq $.Values.rack.source "nodeLabel") }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "odradek.metadata" (list $ (print "-" $role)) | nindent 2 }}
  annotations:
    odradek.dev/protocol: {{ include "odradek.protocol" $ }}
    odradek.dev/storage: {{ toJson $values.storage | quote }}
    {{- if eq $role "controller" }}
    {{- /* Turning controllers.separate off is rejected for the brokers, and must not delete their quorum. */}}
    {{- include "odradek.neverPrune" $ | nindent 4 }}
    {{- end }}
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
      annotations: {{- merge (dict "odradek.dev/config" (include "odradek.configName" $pool)) ($.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ include "odradek.name" $ }}
      {{- include "odradek.commonPodFields" $pool | nindent 6 }}
      {{- with $.Values.rollout }}
      {{- /* The 10 seconds cover the last check and the final sleep in pre-stop.sh. */}}
      terminationGracePeriodSeconds: {{ add .peerWaitSeconds .minReadySeconds 10 .shutdownSeconds }}
      {{- end }}
      {{- with $.Values.priorityClassName }}
      priorityClassName: {{ quote . }}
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
