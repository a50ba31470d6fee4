# For the Prometheus operator, whose CRDs must exist: a ServiceMonitor and the alert rules. For
# Grafana's sidecar: the dashboard.
# The metrics stay on the loopback address unless you add components/expose-metrics or set
# `http.address`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service.yaml
  - servicemonitor.yaml
  - prometheusrule.yaml
configMapGenerator:
  - name: starling-dashboard
    files: [starling.json=dashboard.json]
    options:
      # With a hash in the name, `kubectl apply` would leave each older dashboard behind.
      disableNameSuffixHash: true
      labels:
        app.kubernetes.io/component: metrics
        grafana_dashboard: "1"
labels:
  - pairs:
      app.kubernetes.io/name: starling
