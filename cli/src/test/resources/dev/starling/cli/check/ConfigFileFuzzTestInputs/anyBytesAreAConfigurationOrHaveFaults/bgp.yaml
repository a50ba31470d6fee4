node: n1
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]
prefer: [n2]
bgp:
  localAs: 4200000001
  listenPort: 179
  fastWithdrawal: true
  announceDelay: 2s
  guardTimeout: 1s
  frr: {programs: /opt/frr, sockets: /run/frr, external: true}
  bfdProfiles:
    - {name: fast, receiveInterval: 50ms, transmitInterval: 60ms, multiplier: 4}
    - {name: odd, echo: true, echoInterval: 20ms, passive: true, minimumTtl: 250}
  peers:
    - name: tor
      nodes: [n1]
      address: 192.0.2.1
      as: 65000
      localAs: 65011
      routerId: 10.0.0.1
      port: 1179
      source: bind
      holdTime: 30s
      keepaliveTime: 5s
      connectTime: 2s
      passwordFile: tor.password
      multihop: true
      bfd: fast
      gracefulRestart: true
      dualStack: true
    - {name: tor, nodes: [n2], interface: eth1, as: internal, bfd: true}
  staticBfd: [{address: 192.0.2.2, nodes: [n1], bfd: odd}]
services:
  - {name: flat, ips: [192.0.2.80]}
  - name: anycast
    ips: [198.51.100.1, "2001:db8::1"]
    announce: bgp
    address: owner
    checks: [{tcp: 80, onFailure: exclude}]
    bgp:
      peers: [tor]
      communities: [65000:1, "65000:1:2", no-export]
      localPref: 200
      aggregationLength: 24
      aggregationLengthV6: 64
  - {name: single, ips: [203.0.113.1], announce: [bgp], bgp: {ownerOnly: true}, nodes: [n2]}
  - {name: both, ips: [192.0.2.81], announce: [l2, static]}
