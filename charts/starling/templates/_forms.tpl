{{/*
Checks the name, form and range of each setting against files/settings.yaml. A running speaker
survives a wrong value, so without this check the fault would wait for the next boot.
*/}}
{{- define "starling.checkForms" -}}
{{- $table := .Files.Get "files/settings.yaml" | fromYaml }}
{{- range $name, $value := include "starling.settings" . | fromYaml }}
  {{- if not (hasPrefix "x-" $name) }}
    {{- include "starling.checkForm" (dict "table" $table "key" $name "value" $value) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes the `table`, a setting's `key` and its `value`. */}}
{{- define "starling.checkForm" -}}
{{- $row := get .table.settings .key }}
{{- $shown := print "settings." .key | replace "settings.kubernetes.pools" "pools" }}
{{- if not $row }}
  {{- fail (printf "%s is not a setting. %s" $shown (include "starling.otherKeys" .)) }}
{{- end }}
{{- $values := list .value }}
{{- if and (has $row.kind (list "SECTIONS" "ADDRESSES" "NAMES")) (kindIs "slice" .value) }}
  {{- $values = .value }}
  {{- if and $row.filled (not $values) }}
    {{- fail (printf "%s is an empty list. Give an element, or leave the key out." $shown) }}
  {{- end }}
{{- else if and (eq $row.kind "ADDRESSES") (kindIs "string" .value) }}
  {{- $values = regexFindAll `[^,\s\pZ]+` .value -1 }}
{{- end }}
{{- range $value := $values }}
  {{- if and (hasPrefix "SECTION" $row.kind) (kindIs "map" $value) }}
    {{- $prefix := print $.key (eq $row.kind "SECTIONS" | ternary "[]." ".") }}
    {{- range $name, $member := $value }}
      {{- include "starling.checkForm" (dict "table" $.table "key" (print $prefix $name) "value" $member) }}
    {{- end }}
    {{- range $row.required }}
      {{- if and $value (not (hasKey $value .)) }}
        {{- fail (printf "An entry of %s lacks the key %s." $shown .) }}
      {{- end }}
    {{- end }}
  {{- else if not (or (kindIs "invalid" $value) (include "starling.fits" (list $.table $row $value))) }}
    {{- /* Text in the place of a BGP peer or of its address may hold a password. */}}
    {{- $text := regexMatch `^"?[-+.,\w ]*"?$` (toJson $value) | and (not (contains "password" (toJson $value))) | ternary (toJson $value) "invalid" }}
    {{- $words := eq $row.kind "WORD" | ternary list (without ($row.words | default list) "" "0" "false" "no") }}
    {{- fail (printf "%s is %s. Expected: %s." $shown $text (prepend $words $row.wanted | join ", or ")) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Not empty if a value may be valid. Takes the table, a row and the value. */}}
{{- define "starling.fits" -}}
{{- $row := index . 1 }}
{{- $value := last . }}
{{- $text := regexReplaceAll `[\s\pZ]` (kindIs "string" $value | ternary $value (toJson $value)) " " | trim | lower }}
{{- $number := "" }}
{{- if or (eq $row.kind "ANY") (has $text ($row.words | default list)) }}true
{{- else if or (kindIs "map" $value) (kindIs "slice" $value) }}
{{- else if has $row.kind (list "TEXT" "NAMES") }}true
{{- else if hasPrefix "ADDRESS" $row.kind }}
  {{- include "starling.hex" (regexReplaceAll `:\d+\.[\d.]+$` (splitList "/" $text | first) ":0:0") }}
{{- else if eq $row.kind "INTEGER" }}
  {{- if regexMatch `^([-+]?(0|[1-9][\d_]*)(\.0*)?|0x[\da-f]+|0o[0-7]+)$` $text }}
    {{- $number = splitList "." $text | first | replace "_" "" | int64 }}
  {{- end }}
{{- else if and (eq $row.kind "DURATION") (not (regexMatch `^[\d. ]+M$` (toString $value))) }}
  {{- $number = include "starling.millis" (list (first .).units $text) }}
{{- end }}
{{- if and (toString $number) (ge (int64 $number) (int64 $row.min)) (le (int64 $number) (int64 $row.max)) }}true{{ end }}
{{- end }}

{{/* The milliseconds of a duration, or nothing. Takes the units in microseconds, and the text. */}}
{{- define "starling.millis" -}}
{{- $text := regexReplaceAll `^p([\d.]+d)?t?` (nospace (replace "µ" "u" (replace "μ" "u" (last .)))) "${1}" }}
{{- $valid := regexMatch `^(\d*\.?\d+[a-z]+)+$` $text }}
{{- $micros := 0.0 }}
{{- range regexFindAll `[\d.]+[a-z]+` $text -1 }}
  {{- $unit := get (first $) (regexFind "[a-z]+" .) }}
  {{- $valid = and $valid $unit }}
  {{- $micros = addf $micros (mulf (regexFind `[\d.]+` .) $unit) }}
{{- end }}
{{- if $valid }}{{ divf $micros 1000 | int64 }}{{ end }}
{{- end }}

{{/* Advice for an unknown `key`: the setting of that name in another section, or its neighbours. */}}
{{- define "starling.otherKeys" -}}
{{- $name := splitList "." .key | last }}
{{- $section := trimSuffix $name .key }}
{{- $elsewhere := list }}
{{- $neighbours := list }}
{{- range $key, $_ := .table.settings }}
  {{- $other := splitList "." $key | last }}
  {{- if eq (lower $other) (lower $name) }}
    {{- $elsewhere = append $elsewhere $key }}
  {{- else if eq $key (print $section $other) }}
    {{- $neighbours = append $neighbours $other }}
  {{- end }}
{{- end }}
{{- if $elsewhere }}Did you mean settings.{{ join " or settings." $elsewhere }}?
{{- else if $neighbours }}Known here: {{ join ", " $neighbours }}.
{{- else }}See docs/reference/settings.md.
{{- end }}
{{- end }}
