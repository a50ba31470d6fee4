{{- if (.Values.monitoring).enabled }}
{{- $own := dict "app.kubernetes.io/name" "starling" "app.kubernetes.io/component" "metrics" }}
{{- $labels := merge (dict) $own (.Values.monitoring.labels | default dict) }}
apiVersion: v1
kind: Service
metadata:
  name: starling-metrics
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $own | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: starling
    app.kubernetes.io/component: speaker
  ports:
    - name: metrics
      port: 7473
      targetPort: pages
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: starling-speaker
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- toYaml $own | nindent 6 }}
  endpoints:
    - port: metrics
      path: /metrics
      interval: 15s
      # The operator's target label `service` would otherwise replace the metrics' own.
      honorLabels: true
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: node
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: starling-speaker
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  {{- (.Files.Get "files/prometheusrule.yaml" | fromYaml).spec | toYaml | nindent 2 }}
{{- /* The defaults stand here, because `helm upgrade --reuse-values` ignores new ones in values.yaml. */}}
{{- $dashboard := .Values.monitoring.dashboard | default dict }}
{{- if dig "enabled" true $dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: starling-dashboard
  namespace: {{ $dashboard.namespace | default .Release.Namespace | quote }}
  labels:
    {{- merge (dict) $own ($dashboard.labels | default (dict "grafana_dashboard" "1")) | toYaml | nindent 4 }}
  {{- with $dashboard.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  starling.json: |
    {{- .Files.Get "files/dashboard.json" | trim | nindent 4 }}
{{- end }}
{{- end }}
