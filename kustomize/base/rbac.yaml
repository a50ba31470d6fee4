apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: starling-speaker
rules:
  # Which IPs are to be announced, and where to. Nodes: who may own them, by labels, conditions,
  # taints and annotations.
  - apiGroups: [""]
    resources: [services, nodes]
    verbs: [list, watch]
  # Whether a Service has an endpoint, and with externalTrafficPolicy: Local on which nodes.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  # Changes of owner, told as Events on the Service, in the Service's namespace.
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: starling-speaker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: starling-speaker
subjects:
  - kind: ServiceAccount
    name: starling-speaker
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: starling-speaker
rules:
  # Users' patches address these rules by their position, so a new rule goes to the end.
  # The other speakers, and where to reach them.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  # The key arrives as a mounted file; the watch is sooner. By name, and without `list`: no other
  # Secret can be read.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [memberlist]
    verbs: [get, watch]
  # MetalLB's objects, where the cluster has them: which IPs, on which nodes and interfaces.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements]
    verbs: [list, watch]
  # Optional: a speaker warns at start-up if there are BGP routes that need MetalLB's speaker.
  - apiGroups: [metallb.io]
    resources: [bgpadvertisements]
    verbs: [list]
  # Who announces what, told in MetalLB's shape: written by the owner (server-side apply, which
  # needs `create` for the first time), cleared away by the leader when an owner is gone.
  - apiGroups: [metallb.io]
    resources: [servicel2statuses]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses/status]
    verbs: [patch]
  # Whether a deleted Pod will be replaced on its node, which then keeps its IPs.
  - apiGroups: [apps]
    resources: [daemonsets]
    resourceNames: [starling-speaker]
    verbs: [list, watch]
  # The accepted configuration and the kept IPs, for a speaker that restarts.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [starling-accepted]
    verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: starling-speaker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: starling-speaker
subjects:
  - kind: ServiceAccount
    name: starling-speaker
