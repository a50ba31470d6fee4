{{- include "starling.checkForms" . -}}
apiVersion: v1
kind: ConfigMap
{{ include "starling.metadata" (dict "root" . "name" (include "starling.name" .)) }}
data:
  starling.yaml: |
    {{- include "starling.settings" . | nindent 4 }}
