apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: starling-speaker
  labels:
    app.kubernetes.io/component: metrics
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: starling
      app.kubernetes.io/component: metrics
  endpoints:
    - port: metrics
      path: /metrics
      interval: 15s
      # The operator's target label `service` would otherwise replace the metrics' own.
      honorLabels: true
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: node
