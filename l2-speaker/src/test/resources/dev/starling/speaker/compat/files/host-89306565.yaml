# The settings of a plain host that 89306565 adds to host-e5bce61e.yaml.
keyFile: keys
peers: [{name: n2, address: 192.0.2.2}]
failbackDamping: false
services:
  - name: names
    ips: [192.0.2.53]
    balance: {hash: client, ports: [53], weights: {n1: 2, n2: 1}}
    checks: [{dns: example.com, type: AAAA, server: 127.0.0.1}]
  - name: gateway
    ips: [192.0.2.81]
    address: owner
    routes:
      - {to: 198.51.100.0/24, via: 192.0.2.254, interface: eth0, onLink: true}
      - {to: 203.0.113.0/24, via: 192.0.2.254, source: 192.0.2.81, metric: 10, table: 100}
