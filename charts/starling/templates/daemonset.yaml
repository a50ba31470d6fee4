{{- /* kustomize/base/daemonset.yaml and the components give the reason for each field. */}}
{{- $bgp := .Values.bgp | default dict }}
{{- $key := .Values.key | default dict -}}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: starling-speaker
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: starling
    app.kubernetes.io/component: speaker
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: starling
      app.kubernetes.io/component: speaker
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: starling
        app.kubernetes.io/component: speaker
      annotations:
        starling.dev/restart-settings: {{ include "starling.restartDigest" . | quote }}
        {{- if $bgp.enabled }}
        kubectl.kubernetes.io/default-container: speaker
        {{- end }}
    spec:
      serviceAccountName: starling-speaker
      automountServiceAccountToken: true
      hostNetwork: true
      dnsPolicy: Default
      enableServiceLinks: false
      {{- range $field := list "priorityClassName" "nodeSelector" "tolerations" "affinity" "imagePullSecrets" }}
      {{- with get $.Values $field }}
      {{- dict $field . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      terminationGracePeriodSeconds: 10
      securityContext:
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: speaker
          image: {{ printf "%s:%s" .Values.image.repository .Values.image.tag | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy | default "IfNotPresent" }}
          args: [speaker, --config, /etc/starling/starling.yaml]
          env:
            - {name: STARLING_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: STARLING_BIND, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: STARLING_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: STARLING_POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
            - {name: STARLING_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            {{- with .Values.restartGrace }}
            - {name: STARLING_RESTART_GRACE, value: {{ quote . }}}
            {{- end }}
            {{- if .Values.assign }}
            - {name: STARLING_ASSIGN, value: "true"}
            {{- end }}
            {{- if ne ((.Values.deadNodes).mode | default "ignore") "ignore" }}
            - {name: STARLING_DEAD_NODES, value: {{ .Values.deadNodes.mode | quote }}}
            {{- end }}
            {{- if (.Values.connections).enabled }}
            - {name: STARLING_CONNECTIONS_DRAIN, value: 5m}
            - {name: STARLING_CONNECTIONS_RESET, value: "true"}
            {{- end }}
            {{- if not $key.existingSecret }}
            - {name: STARLING_GENERATE_KEY, value: "true"}
            {{- end }}
            {{- with $key.autoRotate }}
            - {name: STARLING_AUTO_ROTATE, value: {{ quote . }}}
            {{- end }}
            {{- if (.Values.monitoring).enabled }}
            - {name: STARLING_HTTP_ADDRESS, value: 0.0.0.0}
            {{- end }}
            {{- if $bgp.enabled }}
            - {name: STARLING_FRR_SOCKETS, value: /run/starling-frr}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: gossip
              containerPort: {{ int .Values.port }}
              hostPort: {{ int .Values.port }}
              protocol: UDP
            - name: pages
              containerPort: {{ int .Values.httpPort }}
              hostPort: {{ int .Values.httpPort }}
              protocol: TCP
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [NET_RAW{{ if (.Values.connections).enabled }}, NET_ADMIN{{ end }}]
          resources:
            {{- .Values.resources | default dict | toYaml | nindent 12 }}
          startupProbe:
            httpGet: {host: 127.0.0.1, port: pages, path: /healthz}
            periodSeconds: 1
            failureThreshold: 120
          livenessProbe:
            httpGet: {host: 127.0.0.1, port: pages, path: /healthz}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {host: 127.0.0.1, port: pages, path: /readyz}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: config, mountPath: /etc/starling, readOnly: true}
            - {name: key, mountPath: /etc/starling-key, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: cache, mountPath: /var/cache/starling}
            {{- if $bgp.enabled }}
            - {name: frr, mountPath: /run/starling-frr}
        - name: frr
          image: {{ printf "%s:%s" $bgp.image.repository $bgp.image.tag | quote }}
          imagePullPolicy: {{ $bgp.image.pullPolicy | default "IfNotPresent" }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              {{- if $bgp.bfd }}
              add: [NET_ADMIN, NET_BIND_SERVICE, NET_RAW, SETPCAP, SYS_ADMIN]
              {{- end }}
          resources:
            {{- $request := dict "requests" (dict "memory" ($bgp.bfd | default false | ternary "64Mi" "32Mi")) }}
            {{- mergeOverwrite $request ($bgp.resources | default dict) | toYaml | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: frr, mountPath: /run/starling-frr}
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: starling
        - name: key
          secret:
            secretName: {{ include "starling.secret" . | quote }}
            defaultMode: 256
            {{- if not $key.existingSecret }}
            optional: true
            {{- end }}
            items:
              - {key: secretkey, path: secretkey}
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        - name: cache
          emptyDir: {sizeLimit: 64Mi}
        {{- if $bgp.enabled }}
        - name: frr
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        {{- end }}
