# Values marked "fixed" cannot change after the installation.

image:
  repository: odradek
  # The default is the chart's appVersion.
  tag: ""
  # Takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The prefix of all object names. The default is the release name, followed by "-odradek" unless it contains that. Fixed.
fullnameOverride: ""
clusterDomain: cluster.local

# An ID from `kafka-storage.sh random-uuid`. The default is derived from the namespace and the prefix. Fixed.
clusterId: ""

# The defaults of new topics, and the values of internal topics. The controller stores minInsyncReplicas at the first start;
# change it with kafka-configs.sh afterward.
replicationFactor: 3
minInsyncReplicas: 2

balancer:
  # off, advise, heal or balance. With balance, new brokers fill by themselves; see docs/operating/balancing.md. A mode that was set
  # with kafka-configs.sh or in the console takes precedence.
  mode: "off"

registry:
  # Whether the brokers serve a schema registry on port 8081, with the TLS and the users of the client port. Set its other options
  # in settings; see docs/operating/schema-registry.md.
  enabled: false

# Further lines of server.properties, for all nodes. Those that look like secrets go into a Secret, the others into a ConfigMap.
# To keep a secret out of the values, use extraEnv.
settings: {}

brokers:
  # Node IDs are the pods' ordinals.
  count: 3
  # Override the common settings.
  settings: {}
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}
  # KAFKA_HEAP_OPTS. The default follows the limits: with 2Gi, it is 1 GiB of heap and 512 MiB of direct memory.
  heapOptions: ""
  storage:
    # The number of volumes for log directories, and the size of each.
    volumes: 1
    size: 100Gi
    # The metadata log has its own volume, so that a full log directory does not stop the node.
    metadataSize: 5Gi
    # The default is the cluster's default storage class.
    className: ""
  nodeSelector: {}
  tolerations: []
  # Replaces the affinity that spread.nodes generates.
  affinity: {}

controllers:
  # Fixed.
  count: 3
  # If false, the first brokers are also the controllers, and the values below are unused. If true, controllers have their own
  # pods, with node IDs from 9000. Fixed.
  separate: false
  settings: {}
  resources:
    requests: {cpu: 500m, memory: 768Mi}
    limits: {memory: 768Mi}
  heapOptions: ""
  storage:
    metadataSize: 5Gi
    className: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Whether pods must be on different nodes, and evenly spread over zones: required, preferred or none.
spread:
  nodes: preferred
  zones: preferred

rack:
  # The source of broker.rack:
  #   none
  #   podLabel   the pod's label, which the PodTopologyLabels admission plug-in copies from the node
  #   nodeLabel  the node's label, which an init container reads; creates a ClusterRole that may get nodes
  source: none
  label: topology.kubernetes.io/zone

tls:
  # A Secret with tls.crt, tls.key (PKCS #8) and ca.crt. Enables TLS on all listeners and on the HTTP port.
  # A cert-manager Certificate of your own needs privateKey.encoding: PKCS8, which is not its default.
  secretName: ""
  # A cert-manager issuer, such as {name: ca, kind: Issuer}. If set, the chart creates the Certificate for that Secret.
  issuerRef: {}
  # Further names or IP addresses for that Certificate.
  extraDnsNames: []

auth:
  # A Secret with one password for each name in users and nodeUsers. Enables SASL on all listeners. Requires TLS.
  # A password must not contain a line break, comma, double quote or backslash.
  secretName: ""
  # SCRAM-SHA-512 users, created when the cluster is first formatted. Manage them with kafka-configs.sh afterward.
  users: [admin]
  # Nodes authenticate to each other with the first of these names, and accept all. They are super users.
  nodeUsers: [node]
  # Whether ACLs are enforced.
  acls: true
  # Names, without "User:".
  superUsers: [admin]

external:
  # How clients outside Kubernetes connect: none, NodePort, LoadBalancer, or ClusterIP behind an ingress controller or proxy.
  # Each broker gets its own Service.
  type: none
  # The advertised name or IP address, in which {id} stands for the node ID. Only NodePort has a default: the address of the
  # pod's node.
  host: ""
  # The port of the Services.
  port: 9094
  # The port that all brokers advertise. 0 means the Service's port or node port, or 443 with an Ingress.
  advertisedPort: 0
  # Instead, for a proxy with one port per broker: its bootstrap port. Broker 0 advertises the next port, and so on.
  firstAdvertisedPort: 0
  # For NodePort: the bootstrap port. Broker 0 gets the next port, and so on.
  firstNodePort: 31090
  # For LoadBalancer: the CIDR blocks that may connect.
  sourceRanges: []
  # For LoadBalancer: the implementation. It cannot change while the Services exist.
  loadBalancerClass: ""
  # For NodePort and LoadBalancer: Cluster or Local. Local preserves client addresses, but only the pod's node accepts connections.
  externalTrafficPolicy: ""
  # Annotations of the brokers' Services, in which {id} is replaced too, and of the bootstrap Service.
  annotations: {}
  bootstrapAnnotations: {}
  # For ClusterIP with TLS: an Ingress that routes by server name. Its annotations must enable the controller's TLS passthrough.
  ingress:
    enabled: false
    className: ""
    bootstrapHost: ""
    annotations: {}

networkPolicy:
  # Restricts the controller and replication ports to the cluster's own pods.
  enabled: true
  # The peers that may connect to the client port and the schema registry, and to the HTTP port. Empty means all.
  clients: []
  http: []

disruptionBudget:
  enabled: true

rollout:
  # How long the other pods must have been in sync before a pod stops. It lets DNS caches forget the previous pod's address.
  minReadySeconds: 40
  # How long a pod that is in sync postpones its shutdown while another one is not.
  peerWaitSeconds: 300
  # The time for the controlled shutdown.
  shutdownSeconds: 120

scaleDown:
  # When a hook verifies that an update removes no broker with replicas:
  #   auto    when Helm sees that brokers.count is lowered
  #   always  before every update; for Argo CD, which renders without access to the cluster
  #   never
  check: auto

mirror:
  # Runs odradek-mirror.sh, which copies another cluster into this one. See docs/operating/mirroring.md.
  enabled: false
  # A Secret with source.properties, target.properties and the files that they name. It is mounted at /etc/odradek/mirror.
  # The user in target.properties needs Alter on the cluster.
  secretName: ""
  # Regular expressions that match whole names. Each value is a list, or a string with commas between the expressions.
  topics: ""
  excludeTopics: ""
  groups: ".*"
  excludeGroups: ""
  # The replication factor of new mirrors. 0 means that of each source topic, but at least this cluster's default.
  replicationFactor: 0
  # 0 means no limit.
  bytesPerSecond: 0
  resources:
    requests: {cpu: 250m, memory: 256Mi}
    limits: {memory: 1Gi}

monitoring:
  podMonitor:
    enabled: false
    labels: {}
    interval: 30s
    # With auth: the name in auth.users as which Prometheus authenticates. It needs Describe on the cluster.
    user: ""
  prometheusRule:
    # The rules cover every cluster that Prometheus scrapes, so one release is enough.
    enabled: false
    labels: {}

serviceAccount:
  annotations: {}

# Whether to omit the three default IDs below, so that OpenShift assigns them: true, false, or auto to detect OpenShift.
openShift: auto
# The defaults meet the restricted Pod Security Standard.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

priorityClassName: ""
podLabels: {}
podAnnotations: {}
# KAFKA_OPTS.
jvmOptions: ""
# A variable such as KAFKA_DELEGATION_TOKEN_SECRET_KEY sets the setting of that name.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
extraInitContainers: []
