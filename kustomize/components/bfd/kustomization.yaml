# What bfdd and zebra need: for BFD, static BFD, unnumbered and dual-stack peers, and a
# bgp.listenPort below 1024. List it after components/bgp.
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
              # Named so that it stays the first container.
              - name: speaker
              - name: frr
                securityContext:
                  capabilities:
                    # bfdd and zebra exit without SYS_ADMIN. With SETPCAP the guard takes from each
                    # daemon what it does not need, so bgpd has no SYS_ADMIN.
                    add: [NET_ADMIN, NET_BIND_SERVICE, NET_RAW, SETPCAP, SYS_ADMIN]
                resources:
                  requests:
                    memory: 64Mi
