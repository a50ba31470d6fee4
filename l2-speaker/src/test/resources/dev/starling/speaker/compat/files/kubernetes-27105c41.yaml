# The settings on Kubernetes that 27105c41 adds to kubernetes-feb4e099.yaml.
keyFile: keys
kubernetes: {egressPort: 7476}
