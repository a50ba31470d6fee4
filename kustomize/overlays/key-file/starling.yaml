# The settings of every node; docs/reference/settings.md lists them all.
keyFile: /etc/starling-key/secretkey
kubernetes:
  drainAnnotation: starling.dev/drain
  # Free addresses of the nodes' subnet. Not needed if the namespace has IPAddressPools.
  # pools:
  #   - {name: lan, addresses: [192.0.2.100-192.0.2.120]}
