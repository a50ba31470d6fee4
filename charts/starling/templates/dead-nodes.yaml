{{- $deadNodes := .Values.deadNodes | default dict }}
{{- if eq ($deadNodes.mode | default "ignore") "mark" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: starling-speaker-dead-nodes
  labels:
    app.kubernetes.io/name: starling
rules:
  - {apiGroups: [""], resources: [pods/status], verbs: [patch]}
---
{{ .Files.Get "files/dead-nodes-policy.yaml" }}
{{- range $deadNodes.namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: starling-speaker-dead-nodes
  namespace: {{ . | quote }}
  labels:
    app.kubernetes.io/name: starling
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: starling-speaker-dead-nodes
subjects:
  - kind: ServiceAccount
    name: starling-speaker
    namespace: {{ $.Release.Namespace | quote }}
{{- end }}
{{- end }}
