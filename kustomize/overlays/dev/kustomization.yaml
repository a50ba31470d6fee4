# The base, and the Secret from the file `secretkey` beside this one. It assigns no IPs; for that,
# use ../key-file. Make the key first:
#
#   key=kustomize/overlays/dev/secretkey
#   (umask 077; bin/starling keygen > $key.new) && test -s $key.new && mv $key.new $key
#
# or with `openssl rand -base64 32` for `bin/starling keygen`. Git ignores it. Done again and applied,
# it rotates the key.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: starling-system
resources:
  - ../../base
secretGenerator:
  # No hash in the name: a new key is taken over by running speakers, and restarts none. With a hash
  # the DaemonSet would roll, and half of the group would not hold the other half's key.
  - name: memberlist
    files: [secretkey]
    options:
      disableNameSuffixHash: true
      labels:
        app.kubernetes.io/name: starling
