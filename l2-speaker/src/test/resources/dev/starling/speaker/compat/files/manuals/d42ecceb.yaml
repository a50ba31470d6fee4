# docs/guides/gateways.md
# on n1 and n2
keyFile: key
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
witness: [192.0.2.250]    # a device of your LAN that is always on
services:
  - name: gateway
    ips:
      - {ip: 192.0.2.1/24, interfaces: [eth0]}
      - {ip: "fe80::1/64", interfaces: [eth0]}
      - {ip: 198.51.100.2/24, interfaces: [eth1]}
    together: true
    address: link
    prefer: [n1, n2]
node: n1
---
# docs/guides/haproxy.md
# on n1 and n2
keyFile: key
connections: {drain: 5m, reset: true}
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
services:
  - name: web
    ips: [192.0.2.100]
    address: owner
    prefer: [n1, n2]
    checks: [{http: "http://127.0.0.1:8404/healthz"}]
    probePorts: [80]    # the peer tests this port through the firewall
node: n1
---
# docs/guides/host-probe.md
detection: {interval: 25ms, timeout: 90ms}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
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
    commandTimeout: 2m    # above the slowest switch
    prefer: [n1, n2]
    checks: [{tcp: 80}]
node: n1
---
# docs/guides/resolvers.md
# on n1 and n2
keyFile: key
connections: {drain: 5m, reset: true}  # for queries over TCP
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
services:
  - name: dns
    ips: [192.0.2.53]
    address: owner
    prefer: [n1, n2]
    checks: [{dns: www.home.arpa}]
    probePorts: [53]
node: n1
