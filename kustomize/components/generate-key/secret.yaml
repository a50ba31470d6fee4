# No `data` field, not even an empty one: an apply leaves alone only the fields that it does not set.
apiVersion: v1
kind: Secret
metadata:
  name: memberlist
type: Opaque
