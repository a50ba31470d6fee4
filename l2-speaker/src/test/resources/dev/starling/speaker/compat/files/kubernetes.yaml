# Every setting of the kubernetes section, none at its default.
keyFile: /etc/starling-key/secretkey
kubernetes:
  namespace: speakers
  kubeconfig: /etc/starling/kubeconfig
  metallbNamespace: metallb-system
  podSelector: app=speaker
  secret: gossip
  loadBalancerClass: example.com/layer2
  ignoreExcludeLabel: true
  notReady: true
  outOfService: true
  cordoned: true
  drainAnnotation: starling.dev/drain
  excludeInterfaces: ["^docker", "^tun"]
  pools:
    - name: own
      addresses: [192.0.2.0/25, 192.0.2.200-192.0.2.210, "2001:db8::/64"]
      interfaces: [eth1]
      policy: unique
  status: false
  events: false
  cacheFile: /var/cache/starling/cluster
  autoRotate: 720h
