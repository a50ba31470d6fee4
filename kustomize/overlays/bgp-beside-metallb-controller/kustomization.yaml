# Replaces MetalLB's speaker, including its BGP mode, beside MetalLB's controller. If a BGPPeer has
# a bfdProfile, an interface or dualStackAddressFamily, add ../../components/bfd.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: metallb-system
resources:
  - ../beside-metallb-controller
components:
  - ../../components/bgp
