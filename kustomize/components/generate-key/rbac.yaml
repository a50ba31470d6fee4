apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: starling-speaker-generate-key
rules:
  # Writes a key into this Secret while it has none. There is no `create`, because RBAC cannot limit
  # that verb to one name.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [memberlist]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: starling-speaker-generate-key
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: starling-speaker-generate-key
subjects:
  - kind: ServiceAccount
    name: starling-speaker
