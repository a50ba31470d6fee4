# No `data` field, not even an empty one: an apply leaves alone only the fields that it does not set.
apiVersion: v1
kind: Secret
metadata:
  name: memberlist
  annotations:
    # Argo CD and Flux would otherwise delete the key when this component is taken out.
    argocd.argoproj.io/sync-options: Prune=false
    kustomize.toolkit.fluxcd.io/prune: disabled
type: Opaque
