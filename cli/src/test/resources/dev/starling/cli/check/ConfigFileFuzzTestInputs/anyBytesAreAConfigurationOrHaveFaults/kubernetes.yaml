node: n1
bind: 192.0.2.1
keyFile: /key
kubernetes:
  namespace: edge
  kubeconfig: /etc/kubeconfig
  metallbNamespace: metallb-system
  podSelector: app=starling
  secret: ""
  loadBalancerClass: example.com/l2
  ignoreExcludeLabel: true
  notReady: true
  outOfService: true
  cordoned: true
  drainAnnotation: starling.dev/drain
  excludeInterfaces: ["^tap"]
  pools:
    - {name: edge, addresses: [192.0.2.0/25, 192.0.2.200-192.0.2.210], policy: unique}
    - {name: six, addresses: ["2001:db8::/64"], interfaces: [eth1]}
  status: false
  events: false
  cacheFile: /var/lib/starling/cache
  autoRotate: 24h
