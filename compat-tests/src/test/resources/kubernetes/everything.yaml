# Values that reach every optional part of the chart's templates.
image: {pullSecrets: [registry]}
settings:
  log.retention.bytes: 107374182400
  log.flush.interval.messages: "9223372036854775807"
  auto.create.topics.enable: false
  log.cleaner.min.cleanable.ratio: 0.25
  ssl.principal.mapping.rules: 'RULE:^CN=(\w+)$/$1/'
  config.providers: env
  config.providers.env.class: org.apache.kafka.common.config.provider.EnvVarConfigProvider
brokers:
  count: 4
  heapOptions: -Xmx1g
  storage: {volumes: 2, className: fast}
  nodeSelector: {pool: kafka}
  tolerations: [{key: pool, operator: Exists}]
controllers: {separate: true}
spread: {nodes: required, zones: required}
rack: {source: nodeLabel}
tls: {secretName: tls, issuerRef: {name: ca, kind: Issuer}, extraDnsNames: [kafka.example.com]}
auth: {secretName: passwords, users: [admin, prometheus], nodeUsers: [node, node-2], superUsers: [admin, jürgen]}
external:
  type: LoadBalancer
  host: kafka-{id}.example.com
  loadBalancerClass: example.com/internal
  externalTrafficPolicy: Local
  sourceRanges: [192.0.2.0/24]
  annotations: {example.com/hostname: "kafka-{id}.example.com"}
  bootstrapAnnotations: {example.com/hostname: kafka.example.com}
scaleDown: {check: always}
networkPolicy:
  clients: [{podSelector: {}}]
  http: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
monitoring:
  podMonitor: {enabled: true, user: prometheus, labels: {release: prometheus}}
  prometheusRule: {enabled: true, labels: {release: prometheus}}
serviceAccount: {annotations: {example.com/role: tiering}}
podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}
priorityClassName: high
podLabels: {team: streaming}
podAnnotations: {example.com/note: text}
jvmOptions: -Dexample=1
extraEnv: [{name: KAFKA_DELEGATION_TOKEN_SECRET_KEY, valueFrom: {secretKeyRef: {name: tokens, key: key}}}]
extraVolumes: [{name: plugins, emptyDir: {}}]
extraVolumeMounts: [{name: plugins, mountPath: /plugins}]
extraInitContainers:
  - name: plugins
    image: plugins
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
