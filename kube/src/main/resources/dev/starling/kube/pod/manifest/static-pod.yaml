# Holds the address of the API server. Put this file into /etc/kubernetes/manifests on each
# control-plane node, and the files starling.yaml and key into @FOLDER@.
apiVersion: v1
kind: Pod
metadata:
  name: starling-api
  namespace: kube-system
  # Not the labels of the DaemonSet, whose speakers would count this Pod as one of them.
  labels:
    app.kubernetes.io/name: starling-api
    app.kubernetes.io/component: api-server-address
spec:
  hostNetwork: true
  dnsPolicy: Default
  enableServiceLinks: false
  automountServiceAccountToken: false
  priorityClassName: system-node-critical
  # The kubelet does not resolve the class of a static Pod, and orders a shutdown by this number.
  priority: 2000001000
  terminationGracePeriodSeconds: 10
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: speaker
      image: "@IMAGE@"
      imagePullPolicy: IfNotPresent
      args: [speaker, --config, @FOLDER@/starling.yaml]
      env:
        - name: STARLING_NODE
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        # For `starling drain` inside the container.
        - {name: STARLING_CONTROL_DIR, value: /tmp/control}
      ports:
        - {name: gossip, containerPort: @PORT@, hostPort: @PORT@, protocol: UDP}
        # The setting http.port. The probes use the name.
        - {name: pages, containerPort: @HTTP_PORT@, hostPort: @HTTP_PORT@, protocol: TCP}
      # Root with two capabilities: Kubernetes passes none to another user.
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
          # NET_RAW for ARP and neighbour discovery, NET_ADMIN for the address and the ARP sysctls.
          add: [NET_RAW, NET_ADMIN]
      # No CPU limit: a throttled speaker loses its lease.
      resources:
        requests: {cpu: 100m, memory: 128Mi}
        limits: {memory: 512Mi}
      # The probes test the speaker. A failed API server restarts nothing here.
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
        - {name: config, mountPath: @FOLDER@, readOnly: true}
        - {name: tmp, mountPath: /tmp}
  volumes:
    # The folder and not its files, so that the speaker sees a replaced file.
    - name: config
      hostPath: {path: @FOLDER@, type: Directory}
    - name: tmp
      emptyDir: {medium: Memory, sizeLimit: 16Mi}
