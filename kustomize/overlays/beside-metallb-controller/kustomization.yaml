# In place of MetalLB's speaker, beside its controller: in its namespace, with its objects and its
# Secret `memberlist`. docs/guides/metallb.md has the steps, and the way back.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: metallb-system
resources:
  - ../../base
patches:
  # The namespace is MetalLB's: not to be changed, and above all not to be deleted with this.
  - patch: |-
      $patch: delete
      apiVersion: v1
      kind: Namespace
      metadata:
        name: starling-system
  # Both speakers run at once for as long as the swap takes, and MetalLB's has 7946.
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
                ports:
                  - name: gossip
                    containerPort: 7946
                    protocol: UDP
                    $patch: delete
                  - name: gossip
                    containerPort: 7947
                    hostPort: 7947
                    protocol: UDP
configMapGenerator:
  - name: starling
    behavior: merge
    files: [starling.yaml]
