# Serves metrics and health on every address of the node, so that Prometheus reaches them. They
# have no password: let the nodes' firewall admit only Prometheus to TCP 7473.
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
                  # The default of `http.address`. The settings file overrides it.
                  - name: STARLING_HTTP_ADDRESS
                    value: 0.0.0.0
                  # The default of `http.metricsOnly`: the status stays on the node.
                  - name: STARLING_HTTP_METRICS_ONLY
                    value: "true"
