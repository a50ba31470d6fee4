apiVersion: v1
kind: ConfigMap
metadata:
  name: starling
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: starling
data:
  starling.yaml: |
    {{- include "starling.settings" . | nindent 4 }}
