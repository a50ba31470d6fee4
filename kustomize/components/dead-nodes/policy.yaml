# The right to patch pods/status also covers a Pod's labels, IPs and phase. This policy leaves the
# speakers one change: the condition Ready to False. It needs Kubernetes 1.30.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: starling-speaker-dead-nodes
  labels:
    app.kubernetes.io/name: starling
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [pods/status]
  matchConditions:
    # In any namespace, because an overlay can move the account but cannot edit this text.
    - name: speakers
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        request.userInfo.username.endsWith(':starling-speaker')
  variables:
    - name: before
      expression: dyn(oldObject)
    - name: after
      expression: dyn(object)
    - name: conditionsBefore
      expression: variables.before.status.?conditions.orValue([])
    - name: conditionsAfter
      expression: variables.after.status.?conditions.orValue([])
  validations:
    - expression: >-
        variables.conditionsAfter.exists_one(c, c.type == 'Ready') &&
        variables.conditionsAfter.all(c, c.type != 'Ready' ||
        (c.status == 'False' && c.?reason.orValue('') == 'StarlingDeadNode'))
      reason: Forbidden
      message: Starling may set Ready only to False, with the reason StarlingDeadNode
    - expression: >-
        variables.conditionsAfter.filter(c, c.type != 'Ready') ==
        variables.conditionsBefore.filter(c, c.type != 'Ready')
      reason: Forbidden
      message: Starling may change no condition but Ready
    - expression: >-
        variables.before.status.all(k, k in variables.after.status) &&
        variables.after.status.all(k, k == 'conditions' ||
        (k in variables.before.status && variables.before.status[k] == variables.after.status[k]))
      reason: Forbidden
      message: Starling may change nothing in the status but the conditions
    - expression: >-
        variables.before.metadata.all(k, k in variables.after.metadata) &&
        variables.after.metadata.all(k, k == 'managedFields' ||
        (k in variables.before.metadata && variables.before.metadata[k] == variables.after.metadata[k]))
      reason: Forbidden
      message: Starling may not change a Pod's metadata
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: starling-speaker-dead-nodes
  labels:
    app.kubernetes.io/name: starling
spec:
  policyName: starling-speaker-dead-nodes
  validationActions: [Deny]
