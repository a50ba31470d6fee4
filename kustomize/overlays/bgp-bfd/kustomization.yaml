# The base with BGP and BFD. It needs the Secret `memberlist`, as the base does.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: starling-system
resources:
  - ../../base
components:
  - ../../components/bgp
  - ../../components/bfd
