# The settings for Kubernetes that 31c7adf5 adds to kubernetes.yaml.
keyFile: /etc/starling-key/secretkey
kubernetes:
  assign: true
  generateKey: true
  deadNodes: mark
  pools:
    - name: routed
      addresses: [198.51.100.0/24, "2001:db8:1::/64"]
      announce: [l2, bgp]
      bgp:
        ownerOnly: true
        peers: [tor, rack]
        communities: ["65000:1"]
        localPref: 200
        aggregationLength: 24
        aggregationLengthV6: 64
        nodeSelector: [role=edge]
      autoAssign: false
      avoidBuggyIPs: true
      serviceAllocation:
        priority: 1
        namespaces: [shop]
        namespaceSelectors:
          - matchLabels: {team: web}
            matchExpressions: [{key: stage, operator: In, values: [live]}]
        serviceSelectors:
          - matchLabels: {tier: front}
            matchExpressions: [{key: stage, operator: NotIn, values: [test]}]
bgp:
  localAs: 65001
  peers: [{name: tor, address: 192.0.2.254, as: 65000, nodeSelector: [rack=a]}]
  autodiscovery:
    - name: rack
      passwordSecret: md5
      fromLabels: {address: a, as: b, localAs: c, port: d, source: e, holdTime: f, routerId: g}
      fromAnnotations: {address: a, as: b, localAs: c, port: d, source: e, holdTime: f, routerId: g}
      defaults:
        address: 192.0.2.253
        as: external
        localAs: 65002
        port: 1179
        source: bind
        holdTime: 30s
        multihop: true
        bfd: true
        gracefulRestart: true
        dualStack: true
