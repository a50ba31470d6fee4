# The speakers assign the IPs of LoadBalancer Services. The rights are separate from the base's:
# with them, every node's token can write the status of any Service.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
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
                  # The default of `kubernetes.assign`. The settings file overrides it.
                  - name: STARLING_ASSIGN
                    value: "true"
labels:
  - pairs:
      app.kubernetes.io/name: starling
