# The speakers mark the Pods on a dead node as not ready (docs/guides/dead-nodes.md). The component grants
# nothing by itself: each namespace that opts in needs a RoleBinding to its ClusterRole.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
  - policy.yaml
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
                  # The default of `kubernetes.deadNodes`. The settings file overrides it.
                  - name: STARLING_DEAD_NODES
                    value: mark
labels:
  - pairs:
      app.kubernetes.io/name: starling
