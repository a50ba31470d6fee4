apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: starling-speaker-frr-k8s
rules:
  # One object for each node. RBAC cannot limit a speaker to that of its own node.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrconfigurations]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [frrk8s.metallb.io]
    resources: [bgpsessionstates]
    verbs: [list, watch]
  # The other rules are those of components/bgp.
  - apiGroups: [metallb.io]
    resources: [bgppeers, bgpadvertisements, bfdprofiles, communities]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [bgp-password]
    verbs: [get, watch]
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: starling-speaker-frr-k8s
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: starling-speaker-frr-k8s
subjects:
  - kind: ServiceAccount
    name: starling-speaker
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: starling-speaker-frr-k8s
rules:
  # Whether frr-k8s has merged and loaded the configuration.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrnodestates]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: starling-speaker-frr-k8s
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: starling-speaker-frr-k8s
subjects:
  - kind: ServiceAccount
    name: starling-speaker
