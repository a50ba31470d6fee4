# The settings of a plain host that 31c7adf5 adds to host.yaml.
keyFile: keys
peers: [{name: n2, address: 192.0.2.2}]
prefer: [n2]
failback: 1m
restartGrace: 30s
detection: {hostProbe: true}
http: {hosts: [status.example.com]}
services:
  - name: web
    ips: [192.0.2.80, "2001:db8::80"]
    address: owner
    together: true
    prefer: [n1, n2]
    failback: never
    checks:
      - {name: port, tcp: 80, interval: 1s, timeout: 2s, rise: 3, fall: 4, onFailure: exclude}
      - http: https://127.0.0.1/ready
        status: [200-299, 401]
        host: web.example.com
        verify: true
        caFile: ca.pem
        certFile: client.pem
        keyFile: client.key
      - {exec: [/usr/bin/pgrep, haproxy], user: nobody}
    onClaim: [/usr/bin/systemctl, start, app]
    onRelease: [/usr/bin/systemctl, stop, app]
    commandTimeout: 10s
    commandUser: app:app
  - name: routed
    ips: [198.51.100.80, "2001:db8:1::80"]
    address: healthy
    announce: [bgp]
    bgp:
      ownerOnly: true
      peers: [tor]
      communities: ["65000:1", "large:65000:1:2", no-export]
      localPref: 200
      aggregationLength: 24
      aggregationLengthV6: 64
  - {name: fixed, ips: [203.0.113.80], announce: [static]}
bgp:
  localAs: 65001
  routerId: 192.0.2.1
  listenPort: 179
  fastWithdrawal: true
  announceDelay: 2s
  guardTimeout: 1s
  peers:
    - name: tor
      address: 192.0.2.254
      as: 65000
      nodes: [n1, n2]
      localAs: 65002
      routerId: 192.0.2.1
      port: 1179
      source: bind
      holdTime: 30s
      keepaliveTime: 5s
      connectTime: 2s
      passwordFile: password
      multihop: true
      bfd: far
      dualStack: true
    - {interface: eth1, as: external, gracefulRestart: true}
    - {address: 192.0.2.252, as: internal, bfd: near}
  bfdProfiles:
    - {name: far, receiveInterval: 100ms, transmitInterval: 200ms, multiplier: 5, minimumTtl: 250}
    - {name: near, echo: true, echoInterval: 100ms, passive: true}
  staticBfd:
    - {address: 192.0.2.253, nodes: [n1, n2], source: bind, multihop: true, bfd: far}
  frr: {programs: /opt/frr, sockets: /run/frr-sockets, external: true}
