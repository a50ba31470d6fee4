{{/* The name of the Secret with the key. */}}
{{- define "starling.secret" -}}
{{ (.Values.key).existingSecret | default "memberlist" }}
{{- end }}

{{/* A value of `settings.kubernetes`, nested or dotted, or nothing. Takes the root context and its name. */}}
{{- define "starling.kubernetesSetting" -}}
{{- $settings := (first .).Values.settings | default dict }}
{{- $section := kindIs "map" $settings.kubernetes | ternary $settings.kubernetes dict }}
{{- dig (last .) (get $settings (print "kubernetes." (last .))) $section | toStrings | join "," | trim }}
{{- end }}

{{/* Not empty if frr-k8s announces the routes. */}}
{{- define "starling.usesFrrK8s" -}}
{{ if eq (toString (.Values.bgp).backend) "frr-k8s" }}true{{ end }}
{{- end }}

{{/* The pools of `addresses` and `pools`, as JSON under the key `pools`. */}}
{{- define "starling.pools" -}}
{{- $given := .Values.pools | default list }}
{{- with .Values.addresses }}
  {{- $given = prepend $given (dict "name" "default" "addresses" .) }}
{{- end }}
{{- $pools := list }}
{{- range $given }}
  {{- $addresses := .addresses }}
  {{- if kindIs "string" $addresses }}
    {{- $addresses = splitList "," $addresses }}
  {{- end }}
  {{- $trimmed := list }}
  {{- range $addresses }}
    {{- $trimmed = append $trimmed (regexReplaceAll `\s*-\s*` (trim .) "-") }}
  {{- end }}
  {{- $pools = append $pools (set (deepCopy .) "addresses" $trimmed) }}
{{- end }}
{{- dict "pools" $pools | toJson }}
{{- end }}

{{/* starling.yaml. Invalid values fail here. */}}
{{- define "starling.settings" -}}
{{- include "starling.checkSettings" . }}
{{- include "starling.checkPools" . }}
{{- include "starling.checkBackend" . }}
{{- include "starling.checkRotation" . }}
{{- include "starling.checkGrace" . }}
{{- include "starling.checkRelease" . }}
{{- $settings := deepCopy (.Values.settings | default dict) }}
{{- $kubernetes := $settings.kubernetes | default dict }}
{{- $_ := set $settings "kubernetes" $kubernetes }}
{{- $_ = set $settings "keyFile" "/etc/starling-key/secretkey" }}
{{- if not (or (hasKey $kubernetes "drainAnnotation") (hasKey $settings "kubernetes.drainAnnotation")) }}
  {{- $_ = set $kubernetes "drainAnnotation" "starling.dev/drain" }}
{{- end }}
{{- with (include "starling.pools" . | fromJson).pools }}
  {{- $_ = set $kubernetes "pools" . }}
{{- end }}
{{- with .Values.loadBalancerClass }}
  {{- $_ = set $kubernetes "loadBalancerClass" . }}
{{- end }}
{{- with .Values.loadBalancerClasses }}
  {{- if $.Values.loadBalancerClass }}
    {{- fail "loadBalancerClasses is set beside loadBalancerClass. Move that class into the list." }}
  {{- end }}
  {{- $_ = set $kubernetes "loadBalancerClasses" . }}
{{- end }}
{{- if .Values.ignoreExcludeLabel }}
  {{- $_ = unset $settings "kubernetes.ignoreExcludeLabel" }}
  {{- $_ = set $kubernetes "ignoreExcludeLabel" true }}
{{- end }}
{{- with .Values.spread }}
  {{- $_ = set $settings "spread" . }}
{{- end }}
{{- if include "starling.usesFrrK8s" . }}
  {{- $_ = set $settings "bgp" (set ($settings.bgp | default dict) "backend" "frr-k8s") }}
  {{- with (.Values.bgp.frrK8s).namespace }}
    {{- $_ = set $settings.bgp "frrK8s" (dict "namespace" .) }}
  {{- end }}
{{- end }}
{{- if ne (include "starling.secret" .) "memberlist" }}
  {{- $_ = set $kubernetes "secret" (include "starling.secret" .) }}
{{- end }}
{{- if ne (int .Values.port) 7946 }}
  {{- $_ = set $settings "port" (int .Values.port) }}
{{- end }}
{{- if ne (int .Values.httpPort) 7473 }}
  {{- $_ = set $settings "http" (set ($settings.http | default dict) "port" (int .Values.httpPort)) }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{/*
A digest of the settings that need a restart. It leaves out the settings that a running speaker
reloads, because a rollout takes minutes. A change of loadBalancerClass causes one,
because it needs a restart while the speakers assign IPs.
*/}}
{{- define "starling.restartDigest" -}}
{{- $settings := include "starling.settings" . | fromYaml }}
{{- $kubernetes := omit $settings.kubernetes "pools" "ignoreExcludeLabel" "notReady" "outOfService" "cordoned" "cordonedLast" "excludeInterfaces" "balance" "ping" }}
{{- $bgp := omit ($settings.bgp | default dict) "localAs" "routerId" "listenPort" "fastWithdrawal" "announceDelay" "peers" "bfdProfiles" "staticBfd" }}
{{- $others := omit $settings "kubernetes" "bgp" "prefer" "failback" "failbackDamping" "spread" "witness" "drain" "restartGrace" "connections" }}
{{- list $others $kubernetes $bgp | toJson | sha256sum }}
{{- end }}

{{/* The setting kubernetes.deadNodes. `enabled` means mark, unless the mode is log. */}}
{{- define "starling.deadNodesMode" -}}
{{- $mode := (.Values.deadNodes).mode | default "ignore" }}
{{- if and (.Values.deadNodes).enabled (eq $mode "ignore") }}mark{{ else }}{{ $mode }}{{ end }}
{{- end }}
