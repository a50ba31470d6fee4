apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: starling-speaker
spec:
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: speaker
    spec:
      containers:
        - name: speaker
          env:
            # Switches BGP on, and says that the guard runs in another container.
            - name: STARLING_FRR_SOCKETS
              value: /run/starling-frr
          volumeMounts:
            - name: frr
              mountPath: /run/starling-frr
        # The guard and FRR. Both containers get SIGTERM together; the guard then waits until the
        # speaker has withdrawn its routes and ended.
        - name: frr
          # What `bin/image --frr` builds.
          image: localhost/starling-frr:dev
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          # No CPU limit: throttling would delay keepalives and BFD packets.
          resources:
            requests:
              cpu: 50m
              memory: 32Mi
            limits:
              memory: 256Mi
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: frr
              mountPath: /run/starling-frr
      volumes:
        # FRR's sockets give away the passwords, so mount this in no other container.
        - name: frr
          emptyDir:
            medium: Memory
            sizeLimit: 16Mi
