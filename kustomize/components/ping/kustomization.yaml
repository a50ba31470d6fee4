# Requires that the service IPs answer ping (docs/reference/kubernetes.md#ping): a node that cannot
# answer reports a problem, where the base only has a note.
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
                  # The default of `kubernetes.ping`. The settings file overrides it.
                  - name: STARLING_PING
                    value: "true"
                securityContext:
                  capabilities:
                    # NET_ADMIN for nf_tables. The list replaces that of the base.
                    add: [NET_RAW, NET_ADMIN]
