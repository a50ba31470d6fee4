# Free addresses of the nodes' subnet: ranges (192.0.2.100-192.0.2.120), prefixes (192.0.2.64/28) or
# single IPs. They form a layer 2 pool named `default`.
addresses: []

# Further pools, with the fields of `kubernetes.pools` in docs/reference/settings.md. If the namespace has
# IPAddressPools, those replace both `addresses` and `pools`.
pools: []
#  - {name: reserved, addresses: [192.0.2.64/28], autoAssign: false}

# An upgrade that would remove the last pool fails, unless this is true.
allowNoPools: false

# Assign IPs to Services. With false the speakers only announce what another controller assigns.
assign: true

# Serve only the Services of this class. Empty: the Services without a class.
loadBalancerClass: ""

# How long a node keeps its IPs while its speaker is replaced or has crashed, so that no connection
# breaks. It must cover the pull of a new image. 0s: the IPs move at once.
restartGrace: 30s

connections:
  # Keep open connections for 5m when their IP moves, and reset those of a dead node
  # (docs/guides/connections.md). The speakers get NET_ADMIN. `settings.connections` overrides both.
  enabled: false

# Pods on a dead node (docs/guides/dead-nodes.md).
deadNodes:
  # ignore, log or mark. `mark` needs Kubernetes 1.30.
  mode: ignore
  # With `mark`: the namespaces in which the speakers get the right to mark Pods. They must exist.
  namespaces: []

image:
  repository: localhost/starling
  tag: dev
  pullPolicy: IfNotPresent

# Such as [{name: registry-login}].
imagePullSecrets: []

key:
  # A Secret in this namespace with the entry `secretkey`, such as MetalLB's. Empty: the speakers
  # generate a key into the Secret `memberlist`.
  existingSecret: ""
  # The age at which the leader replaces the key, such as 24h. Empty: never.
  autoRotate: ""

bgp:
  # Run FRR beside each speaker. The peers are in `settings.bgp`, or in BGPPeer objects.
  enabled: false
  # Give FRR the capabilities for BFD, and for unnumbered and dual-stack peers.
  bfd: false
  # The Secrets with BGP passwords that the speakers may read.
  passwordSecrets: [bgp-password]
  image:
    repository: localhost/starling-frr
    tag: dev
    pullPolicy: IfNotPresent
  # The memory request is 32Mi by default, or 64Mi with `bfd`.
  resources:
    requests:
      cpu: 50m
    limits:
      memory: 256Mi

monitoring:
  # A ServiceMonitor and alert rules for the Prometheus operator. Status and metrics are then served
  # on every address of the node, without a password.
  enabled: false
  # Labels by which your Prometheus selects both objects, such as {release: prometheus}.
  labels: {}
  # With monitoring enabled, a ConfigMap for the sidecar of Grafana.
  dashboard:
    enabled: true
    # A namespace that the sidecar watches. Empty means that of the release.
    namespace: ""
    # Labels by which the sidecar selects the ConfigMap. Empty means {grafana_dashboard: "1"}.
    labels: {}
    # Such as {grafana_folder: Network}.
    annotations: {}

# The UDP port between the speakers. MetalLB's speaker also uses 7946. Changing the port partitions
# the speakers until the rollout ends.
port: 7946

# The TCP port of health checks, status and metrics.
httpPort: 7473

# Set no CPU limit: a throttled speaker loses its IPs.
resources:
  requests:
    cpu: 250m
    memory: 128Mi
  limits:
    memory: 256Mi

nodeSelector:
  kubernetes.io/os: linux

# Do not tolerate node.kubernetes.io/out-of-service: the dead node would still count for the quorum.
tolerations:
  - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
  - {key: node-role.kubernetes.io/master, operator: Exists, effect: NoSchedule}

affinity: {}

priorityClassName: system-node-critical

# Further variables of the speaker, such as [{name: _JAVA_OPTIONS, value: -Xmx256m}].
env: []

# Any other setting of docs/reference/settings.md, copied into starling.yaml.
settings: {}
#  failback: 30s
#  kubernetes: {cordoned: true}
