{{/* What every name starts with. Neither the release's name nor an alias changes it. */}}
{{- define "starling.name" -}}
{{ .Values.fullnameOverride | default .Values.nameOverride | default "starling" }}
{{- end }}

{{/* The name of the DaemonSet and of its ServiceAccount. */}}
{{- define "starling.speaker" -}}
{{ include "starling.name" . }}-speaker
{{- end }}

{{- define "starling.namespace" -}}
{{ .Values.namespaceOverride | default .Release.Namespace }}
{{- end }}

{{/* No value changes these: a selector is immutable, and the speakers and the plugin search by it. */}}
{{- define "starling.selector" -}}
app.kubernetes.io/name: starling
app.kubernetes.io/component: speaker
{{- end }}

{{/* Merges a list of maps into a map of strings. A later map wins, and null removes an entry. */}}
{{- define "starling.strings" -}}
{{- $all := dict }}
{{- range compact . }}
  {{- range $key, $value := . }}
    {{- if kindIs "invalid" $value }}
      {{- $_ := unset $all $key }}
    {{- else }}
      {{- /* toString would write 1000000 as 1e+06. */}}
      {{- $_ := set $all $key (kindIs "string" $value | ternary $value (toJson $value)) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- toYaml $all }}
{{- end }}

{{/*
The `metadata` of any object. Takes a dict of `root` and `name`, and optionally `labels`,
`annotations` and `namespace`, which is "" for a cluster-scoped object.
*/}}
{{- define "starling.metadata" -}}
{{- $values := .root.Values -}}
metadata:
  name: {{ .name | quote }}
  {{- with dig "namespace" (include "starling.namespace" .root) . }}
  namespace: {{ quote . }}
  {{- end }}
  labels:
    {{- include "starling.strings" (list $values.commonLabels .labels (dict "app.kubernetes.io/name" "starling")) | nindent 4 }}
  {{- if or $values.commonAnnotations .annotations }}
  annotations:
    {{- include "starling.strings" (list $values.commonAnnotations .annotations) | nindent 4 }}
  {{- end }}
{{- end }}
