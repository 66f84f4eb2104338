{{/* Checks that values.schema.json cannot express. Those that use `lookup` find nothing under `helm template`. */}}

{{- define "odradek.checkValues" -}}
{{- $brokers := int .Values.brokers.count -}}
{{- $controllers := int .Values.controllers.count -}}
{{- $factor := int .Values.replicationFactor -}}
{{- $name := include "odradek.name" . -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,39}[a-z0-9])?$" $name) -}}
{{- fail (printf "The name %s cannot prefix host names: set fullnameOverride to at most 41 lowercase letters, digits and hyphens, starting with a letter" $name) -}}
{{- end -}}
{{- if gt $factor $brokers -}}
{{- fail (printf "replicationFactor is %d, but brokers.count is only %d: add brokers, or lower replicationFactor and minInsyncReplicas" $factor $brokers) -}}
{{- end -}}
{{- if gt (int .Values.minInsyncReplicas) $factor -}}
{{- fail (printf "minInsyncReplicas is %d, but replicationFactor is only %d: lower minInsyncReplicas" (int .Values.minInsyncReplicas) $factor) -}}
{{- end -}}
{{- if and (not .Values.controllers.separate) (gt $controllers $brokers) -}}
{{- fail (printf "controllers.count is %d, but only %d brokers can host a controller: raise brokers.count, or install with fewer or separate controllers" $controllers $brokers) -}}
{{- end -}}

{{- if and .Values.tls.issuerRef (not .Values.tls.secretName) -}}
{{- fail "tls.issuerRef requires tls.secretName, the Secret that cert-manager is to create" -}}
{{- end -}}
{{- if and .Values.tls.issuerRef (not .Values.tls.issuerRef.name) -}}
{{- fail "tls.issuerRef lacks the name of the issuer" -}}
{{- end -}}
{{- with .Values.auth -}}
{{- if and .secretName (not $.Values.tls.secretName) -}}
{{- fail "auth.secretName requires tls.secretName, because nodes send their password to each other" -}}
{{- end -}}
{{- range .nodeUsers -}}
{{- if has . $.Values.auth.users -}}
{{- fail (printf "%s is in both auth.users and auth.nodeUsers: give nodes a name of their own" .) -}}
{{- end -}}
{{- end -}}
{{- range .superUsers -}}
{{- if hasPrefix "User:" . -}}
{{- fail (printf "auth.superUsers takes names, not principals: replace %s with %s" . (trimPrefix "User:" .)) -}}
{{- end -}}
{{- end -}}
{{- if and .secretName $.Values.monitoring.podMonitor.enabled (not (has $.Values.monitoring.podMonitor.user .users)) -}}
{{- fail "Metrics require authentication: set monitoring.podMonitor.user to one of auth.users" -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- define "odradek.checkExternal" -}}
{{- $firstPort := include "odradek.firstAdvertisedPort" . -}}
{{- with .Values.external -}}
{{- if and .advertisedPort .firstAdvertisedPort -}}
{{- fail "external.advertisedPort and external.firstAdvertisedPort exclude each other: remove one" -}}
{{- end -}}
{{- if and (ne .type "none") (not $firstPort) (not (contains "{id}" .host)) -}}
{{- fail "Each broker needs its own external address: set external.host to a pattern such as kafka-{id}.example.com, or set external.firstAdvertisedPort" -}}
{{- end -}}
{{- if and (has .type (list "ClusterIP" "LoadBalancer")) (not .host) -}}
{{- fail (printf "The type %s has no default host: set external.host" .type) -}}
{{- end -}}
{{- if gt (add $firstPort $.Values.brokers.count) 65535 -}}
{{- fail (printf "The brokers' external ports after %s exceed 65535: choose a lower first port" $firstPort) -}}
{{- end -}}
{{- if and .loadBalancerClass (has .type (list "ClusterIP" "NodePort")) -}}
{{- fail "external.loadBalancerClass requires external.type LoadBalancer" -}}
{{- end -}}
{{- if and .externalTrafficPolicy (eq .type "ClusterIP") -}}
{{- fail "external.externalTrafficPolicy requires external.type NodePort or LoadBalancer" -}}
{{- end -}}
{{- if and (.ingress).enabled (not (and (eq .type "ClusterIP") $.Values.tls.secretName .ingress.bootstrapHost (not $firstPort))) -}}
{{- fail "An Ingress routes by the TLS server name: set external.type to ClusterIP, set tls.secretName and external.ingress.bootstrapHost, and do not set external.firstAdvertisedPort" -}}
{{- end -}}
{{- if eq .type "LoadBalancer" -}}
{{- $service := lookup "v1" "Service" $.Release.Namespace (print (include "odradek.name" $) "-external") -}}
{{- /* Without a class in the values, an admission webhook may have set one. */ -}}
{{- if and .loadBalancerClass (eq (dig "spec" "type" "" $service) .type) (ne (dig "spec" "loadBalancerClass" "" $service) .loadBalancerClass) -}}
{{- fail "Kubernetes cannot change external.loadBalancerClass in place: delete the external Services, which releases their addresses, and upgrade again" -}}
{{- end -}}
{{- end -}}
{{- if and (eq .type "NodePort") $.Values.tls.issuerRef (not .host) -}}
{{- fail "The certificate cannot name the addresses of Kubernetes nodes: set external.host" -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Takes a pool. */}}
{{- define "odradek.checkSettings" -}}
{{- $values := .root.Values -}}
{{- $managed := include "odradek.managedSettings" . | fromYaml | keys -}}
{{- $managed = concat $managed (list "node.id" "broker.id" "process.roles" "listeners" "advertised.listeners" "controller.quorum.voters" "controller.quorum.bootstrap.servers") -}}
{{- if ne $values.rack.source "none" }}{{ $managed = append $managed "broker.rack" }}{{ end -}}
{{- range list $values.settings (get $values (print .role "s")).settings -}}
{{- range $name, $value := . -}}
{{- if has $name $managed -}}
{{- fail (printf "The chart manages the setting %s: remove it from the settings" $name) -}}
{{- end -}}
{{- if and (hasSuffix ".replication.factor" $name) (gt (int $value) (int $values.brokers.count)) -}}
{{- fail (printf "The setting %s is %d, but brokers.count is only %d: add brokers, or lower it" $name (int $value) (int $values.brokers.count)) -}}
{{- end -}}
{{- /* Helm has already rounded an integer of more than 53 bits. */ -}}
{{- if and (kindIs "float64" $value) (ge (maxf $value (mulf $value -1)) 9007199254740992.0) -}}
{{- fail (printf "Helm cannot represent the number in the setting %s exactly: put it in quotes, or use --set-string" $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Variables override server.properties. KAFKA_LOG_DIRS, for example, would move the data off the volumes. */ -}}
{{- $variables := list -}}
{{- range $managed }}{{ $variables = append $variables (include "odradek.variable" .) }}{{ end -}}
{{- range include "odradek.env" . | fromYamlArray }}{{ $variables = append $variables .name }}{{ end -}}
{{- $alternatives := dict "KAFKA_OPTS" "jvmOptions" "KAFKA_HEAP_OPTS" "heapOptions" "CLUSTER_ID" "clusterId" -}}
{{- range $values.extraEnv -}}
{{- if has .name $variables -}}
{{- $advice := hasKey $alternatives .name | ternary (print ", and set " (get $alternatives .name)) "" -}}
{{- fail (printf "The chart manages the variable %s: remove it from extraEnv%s" .name $advice) -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Takes the name of a setting. Returns the variable from which the image reads it. */}}
{{- define "odradek.variable" -}}
KAFKA_{{ . | replace "_" "__" | replace "-" "___" | replace "." "_" | upper }}
{{- end }}

{{/* A Secret that does not exist yet is accepted, because an operator may still create it. Pods wait for it. */}}
{{- define "odradek.checkSecrets" -}}
{{- with .Values.tls.secretName -}}
{{- with lookup "v1" "Secret" $.Release.Namespace . -}}
{{- include "odradek.requireKeys" (list . (list "tls.crt" "tls.key" "ca.crt")) -}}
{{- if not (get .data "tls.key" | b64dec | regexMatch "BEGIN (ENCRYPTED )?PRIVATE KEY") -}}
{{- fail (printf "tls.key in the Secret %s is not in PKCS #8 format: set privateKey.encoding to PKCS8 in its Certificate, or convert it with openssl pkcs8 -topk8" .metadata.name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- with .Values.auth.secretName -}}
{{- with lookup "v1" "Secret" $.Release.Namespace . -}}
{{- include "odradek.requireKeys" (list . (concat $.Values.auth.nodeUsers $.Values.auth.users)) -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Takes a list of a Secret and its required keys. */}}
{{- define "odradek.requireKeys" -}}
{{- $secret := first . -}}
{{- $keys := last . -}}
{{- range $keys -}}
{{- if not (get ($secret.data | default dict) .) -}}
{{- fail (printf "The Secret %s has no value for the key %s: it needs the keys %s" $secret.metadata.name . (join ", " $keys)) -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/*
The values that the data on the volumes depends on. They annotate the claim templates, which are immutable, so the API server
rejects a change that was rendered without `lookup`.
*/}}
{{- define "odradek.identity" -}}
controllers.count={{ .Values.controllers.count }} controllers.separate={{ .Values.controllers.separate }} clusterId={{ include "odradek.clusterId" . }}
{{- end }}

{{/* Takes a pool. */}}
{{- define "odradek.checkUpgrade" -}}
{{- $root := .root -}}
{{- $name := print (include "odradek.name" $root) "-" .role -}}
{{- $set := include "odradek.installedSet" . | fromJson -}}

{{- /* Claims inherit the annotation, and outlive an uninstallation. */ -}}
{{- $claim := lookup "v1" "PersistentVolumeClaim" $root.Release.Namespace (print "metadata-" $name "-0") -}}
{{- if $set }}{{ $claim = first $set.spec.volumeClaimTemplates }}{{ end -}}
{{- $identity := include "odradek.identity" $root -}}
{{- $installed := dig "metadata" "annotations" "odradek.dev/identity" $identity $claim -}}
{{- if ne $installed $identity -}}
{{- fail (printf "The volumes of %s belong to a cluster with %s, which cannot change to %s: restore these values" $name $installed $identity) -}}
{{- end -}}

{{- $protocol := include "odradek.protocol" $root -}}
{{- $installed = dig "metadata" "annotations" "odradek.dev/protocol" $protocol $set -}}
{{- if ne $installed $protocol -}}
{{- fail (printf "A rolling update cannot change the nodes' protocol from %s to %s: uninstall the release, which keeps its volumes, and install it again" $installed $protocol) -}}
{{- end -}}

{{- $storage := toJson (get $root.Values (print .role "s")).storage -}}
{{- $installed = dig "metadata" "annotations" "odradek.dev/storage" $storage $set -}}
{{- if ne $installed $storage -}}
{{- fail (printf "Kubernetes cannot change %ss.storage from %s in place: resize the existing claims or move the replicas off the volumes to be removed, run `kubectl delete statefulset %s --cascade=orphan`, and upgrade again" .role $installed $name) -}}
{{- end -}}
{{- end }}

{{/* Under another name, Helm would delete the nodes and start an empty cluster. */}}
{{- define "odradek.checkName" -}}
{{- $pool := dict "root" . "role" "broker" -}}
{{- if not (include "odradek.installedSet" $pool | fromJson) -}}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items -}}
{{- if deepEqual .spec.selector.matchLabels (include "odradek.poolSelector" $pool | fromYaml) -}}
{{- fail (printf "The release's volumes are named after %s, which cannot change to %s: restore fullnameOverride" (trimSuffix "-broker" .metadata.name) (include "odradek.name" $)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
