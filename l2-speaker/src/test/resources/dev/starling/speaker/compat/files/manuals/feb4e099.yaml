# docs/guides/bgp-kubernetes.md
bgp:
  localAs: '65001'
  peers:
  - {address: 192.0.2.254, as: '65000', gracefulRestart: 'true'}
  - {address: '2001:db8::fe', as: '65000', gracefulRestart: 'true'}
kubernetes:
  assign: 'true'
  pools:
  - name: public
    addresses: [198.51.100.0/24, '2001:db8:1::/120']
    announce: [bgp]
keyFile: key
bind: 192.0.2.11
---
# docs/guides/provider.md
# on n1 and n2
keyFile: key
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
services:
  - name: web
    ips: [203.0.113.10]
    announce: [provider]
    routeCommand: [/etc/starling/route]
    commandTimeout: 2m    # above the API's slowest call
    prefer: [n1, n2]
    checks: [{tcp: 80}]
node: n1
---
# docs/guides/second-network.md
services:
  - name: web
    ips: [198.51.100.80, "2001:db8:20::80"]
    interfaces: [vlan20]
    address: owner
    gateway: [198.51.100.1, "fe80::1"]
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/second-network.md
kubernetes:
  assign: 'true'
  pools:
  - name: dmz
    addresses: [198.51.100.64/26]
    interfaces: [vlan20]
    gateway: 198.51.100.1
keyFile: key
bind: 192.0.2.11
