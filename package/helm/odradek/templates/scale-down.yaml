{{- /* A hook that fails the update, before anything is changed, if it would remove a broker that has replicas. */}}
{{- /* A preStop hook could only delay the removal. By default, this one is rendered only when Helm sees the count fall, because
kubectl apply would create it as an ordinary, immutable Job. */}}
{{- $pool := dict "root" . "role" "broker" }}
{{- $count := int .Values.brokers.count }}
{{- $mode := (.Values.scaleDown).check | default "auto" }}
{{- $installed := include "odradek.installedSet" $pool | fromJson | dig "spec" "replicas" 0 | int }}
{{- /* While the storage is being changed, the pods have no StatefulSet. */}}
{{- $isShrinking := or (gt $installed $count) (and (not $installed) (lookup "v1" "Pod" .Release.Namespace (print (include "odradek.name" .) "-broker-" $count))) }}
{{- if or (eq $mode "always") (and (eq $mode "auto") $isShrinking) }}
{{- $host := print (include "odradek.name" .) "-broker-%d." (include "odradek.domain" .) }}
{{- $servers := list }}
{{- range until (min $count 3 | int) }}{{ $servers = append $servers (print (printf $host .) ":9091") }}{{ end }}
{{- $secrets := dict "tls" .Values.tls.secretName "passwords" .Values.auth.secretName }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "odradek.metadata" (list . "-check-drained") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- /* The NetworkPolicy admits these labels to the replication port. */}}
      labels: {{- merge (include "odradek.poolSelector" (dict "root" . "role" "check") | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      {{- /* Argo CD also runs the hook before the installation, when the account and the Secrets may not exist. */}}
      {{- if $isShrinking }}
      serviceAccountName: {{ include "odradek.name" . }}
      {{- end }}
      {{- include "odradek.commonPodFields" $pool | nindent 6 }}
      containers:
        - name: check
          image: {{ include "odradek.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - bash
            - -c
            - {{ .Files.Get "files/hooks/check-drained.sh" | quote }}
          env:
            - {name: BROKER_COUNT, value: "{{ $count }}"}
            - {name: BOOTSTRAP_SERVERS, value: {{ join "," $servers | quote }}}
            - {name: CLIENT_SETTINGS, value: {{ include "odradek.nodeClientProperties" . | quote }}}
            - {name: LOG_DIR, value: /tmp}
            {{- if not $isShrinking }}
            - {name: FIRST_REMOVED_HOST, value: {{ printf $host $count }}.}
            {{- end }}
            {{- with include "odradek.keyPasswordVariable" . }}
            - {{ . }}
            {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {cpu: "1", memory: 512Mi}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- range $name, $secret := $secrets }}{{ if $secret }}
            - {name: {{ $name }}, mountPath: /etc/odradek/{{ $name }}, readOnly: true}
            {{- end }}{{ end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- range $name, $secret := $secrets }}{{ if $secret }}
        - {name: {{ $name }}, secret: {secretName: {{ quote $secret }}, defaultMode: 0440, optional: true}}
        {{- end }}{{ end }}
{{- end }}
