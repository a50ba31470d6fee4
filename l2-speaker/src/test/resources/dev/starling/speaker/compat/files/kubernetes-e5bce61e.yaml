# The settings for Kubernetes that e5bce61e adds to kubernetes-31c7adf5.yaml.
keyFile: /etc/starling-key/secretkey
kubernetes: {loadBalancerClasses: [example.com/one, example.com/two]}
bgp: {backend: frr-k8s, frrK8s: {namespace: frr-k8s-system}}
