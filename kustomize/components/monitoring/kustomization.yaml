# For the Prometheus operator, whose CRDs must exist: a ServiceMonitor and the alert rules. The
# metrics stay on the loopback address unless you add components/expose-metrics or set `http.address`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service.yaml
  - servicemonitor.yaml
  - prometheusrule.yaml
labels:
  - pairs:
      app.kubernetes.io/name: starling
