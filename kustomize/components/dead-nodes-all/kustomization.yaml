# The speakers mark the Pods on a dead node as not ready, for every Service that they serve
# (docs/guides/dead-nodes.md). It includes the component dead-nodes, so list only one of the two.
# It needs Kubernetes 1.30.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../dead-nodes
resources:
  - rbac.yaml
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: starling-speaker
      spec:
        template:
          spec:
            containers:
              - name: speaker
                env:
                  # The default of `kubernetes.deadNodesAllServices`. The settings file overrides it.
                  - name: STARLING_DEAD_NODES_ALL_SERVICES
                    value: "true"
labels:
  - pairs:
      app.kubernetes.io/name: starling
