{{/* A role and its binding. Takes the root context, "Role" or "ClusterRole", a name and the rules. */}}
{{- define "starling.role" }}
{{- $namespace := (index . 0).Release.Namespace }}
{{- $kind := index . 1 }}
{{- $metadata := dict "name" (index . 2) "labels" (dict "app.kubernetes.io/name" "starling") }}
{{- if eq $kind "Role" }}
  {{- $_ := set $metadata "namespace" $namespace }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  {{- index . 3 | trim | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ index . 2 }}
subjects:
  - kind: ServiceAccount
    name: starling-speaker
    namespace: {{ $namespace | quote }}
{{- end }}
