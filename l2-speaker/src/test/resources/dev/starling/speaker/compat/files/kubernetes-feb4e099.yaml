# The settings for Kubernetes that feb4e099 adds to kubernetes-89306565.yaml.
keyFile: /etc/starling-key/secretkey
kubernetes:
  deadNodesAllServices: true
  deadNodesBackends: true
  avoidDeadPods: false
  ping: true
  pools: [{name: public, addresses: [192.0.2.96/28], gateway: [192.0.2.254]}]
