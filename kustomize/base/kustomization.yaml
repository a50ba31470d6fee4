# A speaker on every node. It wants a Secret `memberlist` in its namespace and starts as soon as
# there is one; it assigns no IPs. manifests/starling.yaml is this, built.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: starling-system
resources:
  - namespace.yaml
  - serviceaccount.yaml
  - rbac.yaml
  - daemonset.yaml
configMapGenerator:
  # No hash in the name: a change is taken over by running speakers, and restarts none.
  - name: starling
    files: [starling.yaml]
    options:
      disableNameSuffixHash: true
labels:
  - pairs:
      app.kubernetes.io/name: starling
