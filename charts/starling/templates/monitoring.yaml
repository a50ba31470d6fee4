{{- if (.Values.monitoring).enabled }}
{{- $own := dict "app.kubernetes.io/name" "starling" "app.kubernetes.io/component" "metrics" }}
{{- $labels := merge (dict) $own (.Values.monitoring.labels | default dict) }}
{{- $service := printf "%s-metrics" (include "starling.name" .) }}
apiVersion: v1
kind: Service
{{ include "starling.metadata" (dict "root" . "name" $service "labels" $own) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "starling.selector" . | nindent 4 }}
  ports:
    - name: metrics
      port: 7473
      targetPort: pages
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "starling.metadata" (dict "root" . "name" (include "starling.speaker" .) "labels" $labels) }}
spec:
  selector:
    matchLabels:
      {{- toYaml $own | nindent 6 }}
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.monitoring.interval | default "15s" }}
      # The operator's target label `service` would otherwise replace the metrics' own.
      honorLabels: true
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: node
        {{- with .Values.monitoring.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.monitoring.metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "starling.metadata" (dict "root" . "name" (include "starling.speaker" .) "labels" $labels) }}
spec:
  {{- /* The operator names the job after the Service. */}}
  {{- $rules := .Files.Get "files/prometheusrule.yaml" | replace "starling-metrics" $service }}
  {{- with .Values.monitoring.runbookUrl }}
  {{- $rules = replace "runbook_url: docs/guides/alerts.md" (printf "runbook_url: %s" .) $rules }}
  {{- end }}
  {{- (fromYaml $rules).spec | toYaml | nindent 2 }}
{{- /* The defaults stand here, because `helm upgrade --reuse-values` ignores new ones in values.yaml. */}}
{{- $dashboard := .Values.monitoring.dashboard | default dict }}
{{- if dig "enabled" true $dashboard }}
---
apiVersion: v1
kind: ConfigMap
{{ include "starling.metadata" (dict "root" . "name" (printf "%s-dashboard" (include "starling.name" .))
  "namespace" ($dashboard.namespace | default (include "starling.namespace" .))
  "labels" (merge (dict) $own ($dashboard.labels | default (dict "grafana_dashboard" "1")))
  "annotations" $dashboard.annotations) }}
data:
  starling.json: |
    {{- .Files.Get "files/dashboard.json" | trim | nindent 4 }}
{{- end }}
{{- end }}
