# The component dead-nodes-all binds it everywhere. Otherwise bind it in each namespace that opts in:
#   kubectl -n NAMESPACE create rolebinding starling-speaker-dead-nodes \
#     --clusterrole=starling-speaker-dead-nodes --serviceaccount=starling-system:starling-speaker
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: starling-speaker-dead-nodes
rules:
  # The condition Ready. policy.yaml refuses every other change.
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
