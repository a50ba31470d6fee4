    # FRR's daemons, under a guard that withdraws the routes when the speaker dies or freezes.
    - name: frr
      image: "@FRR_IMAGE@"
      imagePullPolicy: IfNotPresent
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
          # Generate the Pod again before you add BFD, an unnumbered or a dual-stack peer.
          add: [@CAPABILITIES@]
      resources:
        requests: {cpu: 50m, memory: @MEMORY@}
        limits: {memory: 256Mi}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - {name: frr, mountPath: @SOCKETS@}
  volumes:
    - name: frr
      emptyDir: {medium: Memory, sizeLimit: 16Mi}
