{{- /* The rbac.yaml files under kustomize/ give the reason for each rule. */ -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: starling-speaker
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: starling
automountServiceAccountToken: false

{{- $secret := include "starling.secret" . }}

{{- include "starling.role" (list . "ClusterRole" "starling-speaker" `
- {apiGroups: [""], resources: [services, nodes], verbs: [list, watch]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
- {apiGroups: [""], resources: [events], verbs: [create]}
`) }}

{{- include "starling.role" (list . "Role" "starling-speaker" (printf `
- {apiGroups: [""], resources: [pods], verbs: [list, watch]}
- {apiGroups: [""], resources: [secrets], resourceNames: [%q], verbs: [get, watch]}
- {apiGroups: [metallb.io], resources: [ipaddresspools, l2advertisements], verbs: [list, watch]}
- {apiGroups: [metallb.io], resources: [bgpadvertisements], verbs: [list]}
- {apiGroups: [metallb.io], resources: [servicel2statuses], verbs: [list, watch, create, patch, delete]}
- {apiGroups: [metallb.io], resources: [servicel2statuses/status], verbs: [patch]}
- {apiGroups: [apps], resources: [daemonsets], resourceNames: [starling-speaker], verbs: [list]}
` $secret)) }}

{{- if .Values.assign }}
{{- include "starling.role" (list . "ClusterRole" "starling-speaker-assign" `
- {apiGroups: [""], resources: [services], verbs: [get]}
- {apiGroups: [""], resources: [services/status], verbs: [patch]}
- {apiGroups: [""], resources: [namespaces], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [pods], verbs: [list, watch]}
`) }}
{{- include "starling.role" (list . "Role" "starling-speaker-assign" `
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, create, patch, delete]}
- {apiGroups: [metallb.io], resources: [ipaddresspools/status], verbs: [patch]}
`) }}
{{- end }}

{{- $writeKey := printf `- {apiGroups: [""], resources: [secrets], resourceNames: [%q], verbs: [patch]}` $secret }}
{{- if not (.Values.key).existingSecret }}
{{- include "starling.role" (list . "Role" "starling-speaker-generate-key" $writeKey) }}
{{- end }}
{{- if (.Values.key).autoRotate }}
{{- include "starling.role" (list . "Role" "starling-speaker-rotate" $writeKey) }}
{{- end }}

{{- if (.Values.bgp).enabled }}
{{- /* A rule with an empty resourceNames would cover every Secret. */}}
{{- $passwords := "" }}
{{- with .Values.bgp.passwordSecrets }}
  {{- $passwords = printf `- {apiGroups: [""], resources: [secrets], resourceNames: %s, verbs: [get, watch]}` (toJson .) }}
{{- end }}
{{- include "starling.role" (list . "Role" "starling-speaker-bgp" (printf `
- {apiGroups: [metallb.io], resources: [bgppeers, bgpadvertisements, bfdprofiles, communities], verbs: [list, watch]}
%s
- {apiGroups: [metallb.io], resources: [servicebgpstatuses], verbs: [list, watch, create, patch, delete]}
- {apiGroups: [metallb.io], resources: [servicebgpstatuses/status], verbs: [patch]}
` $passwords)) }}
{{- end }}
