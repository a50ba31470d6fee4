{{- if not (.Values.key).existingSecret }}
{{- /* Without these, a change to key.existingSecret=memberlist would delete the key. */}}
{{- $keep := dict "helm.sh/resource-policy" "keep" }}
{{- $_ := set $keep "argocd.argoproj.io/sync-options" "Prune=false" }}
{{- $_ := set $keep "kustomize.toolkit.fluxcd.io/prune" "disabled" }}
{{- /* No `data` field: an upgrade or a rollback leaves alone only the fields that it does not set. */}}
apiVersion: v1
kind: Secret
{{ include "starling.metadata" (dict "root" . "name" "memberlist" "annotations" $keep) }}
type: Opaque
{{- end }}
