# The settings for Kubernetes that 89306565 adds to kubernetes-e5bce61e.yaml.
keyFile: /etc/starling-key/secretkey
kubernetes:
  assign: true
  externalIPs: true
  cordonedLast: false
  deadNodesAllServices: true
  balance: true
