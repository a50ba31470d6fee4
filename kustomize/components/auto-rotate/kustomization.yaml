# The permission for key rotation. components/rotate-daily or `kubernetes.autoRotate` switches it on.
# Do not apply a Secret that holds a key with it: each apply would bring the old key back.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
labels:
  - pairs:
      app.kubernetes.io/name: starling
