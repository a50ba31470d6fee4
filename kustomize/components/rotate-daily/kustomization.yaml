# The leader writes a new key every day. It needs components/auto-rotate for the permission.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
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
                  # The default of `kubernetes.autoRotate`. The settings file overrides it.
                  - name: STARLING_AUTO_ROTATE
                    value: 24h
