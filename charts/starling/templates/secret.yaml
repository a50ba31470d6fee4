{{- if not (.Values.key).existingSecret }}
{{- /* Without this, an upgrade to key.existingSecret=memberlist would delete the key. */}}
{{- $keep := dict "helm.sh/resource-policy" "keep" }}
{{- /* No `data` field: an upgrade or a rollback leaves alone only the fields that it does not set. */}}
apiVersion: v1
kind: Secret
{{ include "starling.metadata" (dict "root" . "name" "memberlist" "annotations" $keep) }}
type: Opaque
{{- end }}
