# The speakers run without NET_ADMIN. Open connections then break when their IP moves, requests
# reach a dead node's Pods for about 50 s, and the IPs answer no ping.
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
                  - name: STARLING_BEST_EFFORT
                    $patch: delete
                securityContext:
                  capabilities:
                    add: [NET_RAW]
