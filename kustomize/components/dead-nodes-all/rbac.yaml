# The admission policy of the component dead-nodes limits this right to the mark.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: starling-speaker-dead-nodes
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: starling-speaker-dead-nodes
subjects:
  - kind: ServiceAccount
    name: starling-speaker
