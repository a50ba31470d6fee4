keyFile: key
kubernetes:
  namespace: lb
  pools:
    - {name: flat, addresses: [192.0.2.128/25]}
    - name: routed
      addresses: [198.51.100.0/24]
      announce: [bgp]
      bgp:
        nodeSelector: "role=edge, zone!=c, example.com/bgp, !spot"
        ownerOnly: true
        peers: [tor]
        communities: [no-export]
        localPref: 200
        aggregationLength: 24
        aggregationLengthV6: 64
bgp:
  localAs: 65001
  peers:
    - {address: 192.0.2.254, as: 65000, nodeSelector: {rack: a}}
    - {address: 192.0.2.254, as: 65002, nodeSelector: [rack=b]}
  autodiscovery:
    name: tor
    passwordSecret: bgp-password
    fromLabels: {address: example.com/peer-ip, routerId: id}
    fromAnnotations: {as: example.com/peer-asn}
    defaults: {as: external, port: 1179, holdTime: 1m, source: bind, bfd: true, multihop: true}
