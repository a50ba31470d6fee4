# The speakers generate their key (`kubernetes.generateKey`): an empty Secret, the right to patch it,
# and a volume that mounts while it is empty. Do not combine this with a secretGenerator.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - secret.yaml
  - rbac.yaml
patches:
  - path: daemonset.yaml
labels:
  - pairs:
      app.kubernetes.io/name: starling
