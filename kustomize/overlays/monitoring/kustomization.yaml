# The base, scraped and watched by the Prometheus operator. Wants the Secret `memberlist`, as the
# base does.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: starling-system
resources:
  - ../../base
components:
  - ../../components/monitoring
  - ../../components/expose-metrics
