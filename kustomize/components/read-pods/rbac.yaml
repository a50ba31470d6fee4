apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: starling-speaker-read-pods
rules:
  # Whether kube-vip still runs, and which class MetalLB's controller serves.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: starling-speaker-read-pods
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: starling-speaker-read-pods
subjects:
  - kind: ServiceAccount
    name: starling-speaker
