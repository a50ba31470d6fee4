apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: starling-speaker-bgp
rules:
  # The peers, and what they are sent.
  - apiGroups: [metallb.io]
    resources: [bgppeers, bgpadvertisements, bfdprofiles, communities]
    verbs: [list, watch]
  # Passwords, by name and without `list`. Add the name of each other passwordSecret (docs/reference/frr.md).
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [bgp-password]
    verbs: [get, watch]
  # Which node announces a Service to which peers, written like a ServiceL2Status.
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
  name: starling-speaker-bgp
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: starling-speaker-bgp
subjects:
  - kind: ServiceAccount
    name: starling-speaker
