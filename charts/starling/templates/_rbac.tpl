{{/*
A role and its binding. Takes the root context, "Role" or "ClusterRole", the name without overrides,
the rules, and optionally a Role's namespace.
*/}}
{{- define "starling.role" }}
{{- $root := first . }}
{{- $kind := index . 1 }}
{{- $name := print (include "starling.name" $root) (index . 2 | trimPrefix "starling") }}
{{- $metadata := dict "root" $root "name" $name }}
{{- if eq $kind "ClusterRole" }}
  {{- $_ := set $metadata "namespace" "" }}
{{- else if gt (len .) 4 }}
  {{- $_ := set $metadata "namespace" (last .) }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
{{ include "starling.metadata" $metadata }}
rules:
  {{- index . 3 | trim | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
{{ include "starling.metadata" $metadata }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ $name }}
{{ include "starling.subjects" $root }}
{{- end }}

{{- define "starling.subjects" -}}
subjects:
  - kind: ServiceAccount
    name: {{ include "starling.speaker" . }}
    namespace: {{ include "starling.namespace" . | quote }}
{{- end }}
