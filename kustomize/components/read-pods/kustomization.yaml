# For a migration from kube-vip, or beside a MetalLB of another class and namespace. With it, every
# node's token can read the spec of any Pod, including its plain environment values.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
labels:
  - pairs:
      app.kubernetes.io/name: starling
