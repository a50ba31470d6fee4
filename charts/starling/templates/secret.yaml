{{- if not (.Values.key).existingSecret }}
{{- /* No `data` field: an upgrade or a rollback leaves alone only the fields that it does not set. */}}
apiVersion: v1
kind: Secret
metadata:
  name: memberlist
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: starling
  annotations:
    {{- /* Otherwise an upgrade to key.existingSecret=memberlist would delete the key. */}}
    helm.sh/resource-policy: keep
type: Opaque
{{- end }}
