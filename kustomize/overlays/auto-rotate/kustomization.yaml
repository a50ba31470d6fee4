# The base, with a new key every day. The first one is yours to make, once; the Pods wait for it:
#
#   key=kustomize/overlays/auto-rotate/secretkey
#   (umask 077; bin/starling keygen > $key) && test -s $key &&
#     kubectl apply --server-side -k kustomize/overlays/auto-rotate &&
#     kubectl -n starling-system create secret generic memberlist --from-file=secretkey=$key && rm $key
#
# or with `openssl rand -base64 32` for `bin/starling keygen`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: starling-system
resources:
  - ../../base
components:
  - ../../components/auto-rotate
  - ../../components/rotate-daily
