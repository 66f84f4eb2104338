{{/* The parts of a pod's specification. Each takes a pool. */}}

{{/* The fields that the pods of nodes and hooks share. */}}
{{- define "odradek.commonPodFields" -}}
{{- $values := .root.Values -}}
{{- $pool := get $values (print .role "s") -}}
automountServiceAccountToken: false
{{- /* A Service named kafka would define variables such as KAFKA_PORT, which the image reads as settings. */}}
enableServiceLinks: false
securityContext: {{- include "odradek.podSecurityContext" . | nindent 2 }}
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with $pool.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $pool.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "odradek.nodeContainer" -}}
{{- $values := .root.Values -}}
{{- $pool := get $values (print .role "s") -}}
{{- $isBroker := eq .role "broker" -}}
name: odradek
image: {{ include "odradek.image" .root | quote }}
imagePullPolicy: {{ $values.image.pullPolicy }}
command: [bash, /mnt/shared/config/start.sh]
env:
  {{- include "odradek.env" . | nindent 2 }}
  {{- with $values.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
ports:
  - {name: http, containerPort: 9404}
  {{- if not (and $isBroker $values.controllers.separate) }}
  - {name: controller, containerPort: 9093}
  {{- end }}
  {{- if $isBroker }}
  - {name: replication, containerPort: 9091}
  - {name: client, containerPort: 9092}
  {{- if ($values.registry).enabled }}
  - {name: registry, containerPort: 8081}
  {{- end }}
  {{- if ne $values.external.type "none" }}
  - {name: external, containerPort: 9094}
  {{- end }}
  {{- end }}
{{- /* The node responds while it recovers its logs, so a long recovery needs no longer startup probe. */}}
startupProbe:
  httpGet: {path: /health/live, port: http}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 300
{{- /*
Rolling updates and evictions wait for this probe. Once it has passed, a lagging replica does not fail it, so load cannot remove
all brokers from the bootstrap Service.
*/}}
readinessProbe:
  httpGet: {path: /health/synced, port: http}
  periodSeconds: 5
  timeoutSeconds: 5
livenessProbe:
  httpGet: {path: /health/live, port: http}
  periodSeconds: 10
  timeoutSeconds: 10
  failureThreshold: 6
lifecycle:
  preStop:
    exec: {command: [bash, /mnt/shared/config/pre-stop.sh, "{{ int $values.rollout.peerWaitSeconds }}", "{{ int $values.rollout.minReadySeconds }}"]}
terminationMessagePolicy: FallbackToLogsOnError
resources: {{- toYaml $pool.resources | nindent 2 }}
securityContext: {{- toYaml $values.securityContext | nindent 2 }}
volumeMounts:
  {{- range $name, $_ := include "odradek.claimSizes" . | fromYaml }}
  - {name: {{ $name }}, mountPath: /var/lib/odradek/{{ $name }}}
  {{- end }}
  - {name: config, mountPath: /mnt/shared/config, readOnly: true}
  {{- if (include "odradek.config" . | fromJson).Secret }}
  - {name: secret-config, mountPath: /etc/odradek/secret-config, readOnly: true}
  {{- end }}
  - {name: run, mountPath: /run/odradek}
  - {name: tmp, mountPath: /tmp}
  {{- if $values.tls.secretName }}
  - {name: tls, mountPath: /etc/odradek/tls, readOnly: true}
  {{- end }}
  {{- if $values.auth.secretName }}
  - {name: passwords, mountPath: /etc/odradek/passwords, readOnly: true}
  {{- end }}
  {{- with $values.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{- define "odradek.env" -}}
{{- $values := .root.Values -}}
{{- $isBroker := eq .role "broker" -}}
{{- $domain := include "odradek.domain" .root -}}
{{- $voterPool := print (include "odradek.name" .root) ($values.controllers.separate | ternary "-controller" "-broker") -}}
{{- $firstVoter := $values.controllers.separate | ternary 9000 0 -}}
{{- /* The quorum is static. With dynamic voters, one pod must found the cluster, and with an empty volume it cannot tell a new
cluster from its own lost disk. In exchange, a controller with a new volume has forgotten its votes. */ -}}
{{- $voters := list -}}
{{- range until (int $values.controllers.count) -}}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" (add $firstVoter .) $voterPool . $domain) -}}
{{- end -}}
- {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
- {name: POD_DOMAIN, value: {{ quote $domain }}}
- {name: POOL_ROLE, value: {{ .role }}}
- {name: FIRST_NODE_ID, value: "{{ $isBroker | ternary 0 $firstVoter }}"}
- {name: CLUSTER_ID, value: {{ include "odradek.clusterId" .root | quote }}}
- {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: {{ join "," $voters | quote }}}
{{- $jvmOptions := $values.jvmOptions | default "" }}
{{- if hasKey (include "odradek.config" . | fromJson).Secret "jvm-options" }}
{{- $jvmOptions = "$(SECRET_JVM_OPTIONS)" }}
- {name: SECRET_JVM_OPTIONS, valueFrom: {secretKeyRef: {name: {{ include "odradek.configName" . }}, key: jvm-options}}}
{{- end }}
{{- /* A restarted pod has a new address, which the JVM would otherwise miss for 30 seconds. */}}
- {name: KAFKA_OPTS, value: {{ print "-Dsun.net.inetaddr.ttl=2 -Dsun.net.inetaddr.negative.ttl=1 " $jvmOptions | trim | quote }}}
{{- with (get $values (print .role "s")).heapOptions }}
- {name: KAFKA_HEAP_OPTS, value: {{ quote . }}}
{{- end }}
{{- if $values.auth.secretName }}
- {name: SCRAM_USERS, value: {{ join " " $values.auth.users | quote }}}
{{- end }}
{{- if and $isBroker (eq $values.rack.source "podLabel") }}
- {name: POD_RACK, valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ $values.rack.label }}']"}}}
{{- end }}
{{- if and $isBroker (ne $values.external.type "none") }}
{{- with $values.external.host }}
- {name: EXTERNAL_HOST, value: {{ quote . }}}
{{- else }}
- {name: EXTERNAL_HOST, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
{{- end }}
{{- with include "odradek.firstAdvertisedPort" .root }}
- {name: FIRST_EXTERNAL_PORT, value: {{ quote . }}}
{{- else }}
- {name: EXTERNAL_PORT, value: {{ include "odradek.advertisedPort" .root | quote }}}
{{- end }}
{{- end }}
{{- end }}

{{/* This is the only container that gets a token for the API server. */}}
{{- define "odradek.rackContainer" -}}
{{- $values := .root.Values -}}
name: rack
image: {{ include "odradek.image" .root | quote }}
imagePullPolicy: {{ $values.image.pullPolicy }}
command: [/opt/kafka/bin/kafka-run-class.sh, dev.odradek.broker.kubernetes.NodeLabelTool]
args: [/var/run/secrets/api, $(NODE_NAME), {{ quote $values.rack.label }}, /run/odradek/rack]
env:
  - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
  - {name: LOG_DIR, value: /run/odradek}
terminationMessagePolicy: FallbackToLogsOnError
resources: {{- toYaml $values.brokers.resources | nindent 2 }}
securityContext: {{- toYaml $values.securityContext | nindent 2 }}
volumeMounts:
  - {name: api, mountPath: /var/run/secrets/api, readOnly: true}
  - {name: run, mountPath: /run/odradek}
{{- end }}

{{/* The size of each persistent volume by its name, as YAML. */}}
{{- define "odradek.claimSizes" -}}
{{- $storage := (get .root.Values (print .role "s")).storage -}}
metadata: {{ $storage.metadataSize }}
{{- range until (int $storage.volumes) }}
data-{{ . }}: {{ $storage.size }}
{{- end }}
{{- end }}

{{- define "odradek.volumes" -}}
{{- $values := .root.Values -}}
- {name: config, configMap: {name: {{ include "odradek.configName" . }}}}
{{- if (include "odradek.config" . | fromJson).Secret }}
- {name: secret-config, secret: {secretName: {{ include "odradek.configName" . }}, defaultMode: 0440}}
{{- end }}
- {name: run, emptyDir: {medium: Memory, sizeLimit: 16Mi}}
- {name: tmp, emptyDir: {}}
{{- with $values.tls.secretName }}
- name: tls
  secret:
    secretName: {{ quote . }}
    defaultMode: 0440
    items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}, {key: ca.crt, path: ca.crt}]
{{- end }}
{{- with $values.auth.secretName }}
- name: passwords
  secret:
    secretName: {{ quote . }}
    defaultMode: 0440
    items:
      {{- range concat $values.auth.nodeUsers $values.auth.users }}
      - {key: {{ quote . }}, path: {{ quote . }}}
      {{- end }}
{{- end }}
{{- if and (eq .role "broker") (eq $values.rack.source "nodeLabel") }}
- name: api
  projected:
    sources:
      - serviceAccountToken: {path: token, expirationSeconds: 600}
      - configMap: {name: kube-root-ca.crt}
{{- end }}
{{- with $values.extraVolumes }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}

{{- define "odradek.affinity" -}}
{{- $values := .root.Values -}}
{{- $selector := dict "matchLabels" (include "odradek.poolSelector" . | fromYaml) -}}
{{- $otherNode := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector -}}
{{- $required := list -}}
{{- $preferred := list -}}
{{- if eq $values.spread.nodes "required" -}}
{{- $required = list $otherNode -}}
{{- else if eq $values.spread.nodes "preferred" -}}
{{- $preferred = list (dict "weight" 100 "podAffinityTerm" $otherNode) -}}
{{- end -}}
{{- if and (not $values.controllers.separate) (ne $values.spread.zones "none") -}}
{{- /* An even spread of all brokers could still put the first ones, which are the controllers, into one zone. */ -}}
{{- $voters := dict "key" "apps.kubernetes.io/pod-index" "operator" "In" "values" (until (int $values.controllers.count) | toStrings) -}}
{{- $otherZone := dict "topologyKey" "topology.kubernetes.io/zone" "labelSelector" (merge (dict "matchExpressions" (list $voters)) $selector) -}}
{{- $preferred = append $preferred (dict "weight" 100 "podAffinityTerm" $otherZone) -}}
{{- end -}}
podAntiAffinity:
  {{- with $required }}
  requiredDuringSchedulingIgnoredDuringExecution: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $preferred }}
  preferredDuringSchedulingIgnoredDuringExecution: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
