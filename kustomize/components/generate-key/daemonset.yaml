apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: starling-speaker
spec:
  template:
    spec:
      containers:
        - name: speaker
          env:
            - name: STARLING_GENERATE_KEY
              value: "true"
      volumes:
        - name: key
          secret:
            # The Pod starts without a key.
            optional: true
