# BGP: FRR beside each speaker, and the rights for MetalLB's BGP objects. It adds no capability and
# listens on no port. components/bfd adds what BFD and unnumbered peers need. See docs/reference/frr.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
patches:
  - path: daemonset.yaml
labels:
  - pairs:
      app.kubernetes.io/name: starling
