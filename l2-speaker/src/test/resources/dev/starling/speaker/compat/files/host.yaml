# Every setting of a plain host, none at its default.
node: alpha
bind: 192.0.2.11
port: 7001
cluster: shop
peers:
  - {name: beta, address: 192.0.2.12}
  - name: gamma
    address: 192.0.2.13
    port: 7003
keyFile: keys
services:
  - name: web
    ips: [192.0.2.80, "2001:db8::80"]
    interfaces: [eth0, eth1]
    nodes: [alpha, beta]
    policy: unique
  - {name: mail, ips: [192.0.2.25], policy: available}
witness: [192.0.2.1, "2001:db8::1"]
drain: true
detection:
  interval: 100ms
  timeout: 1s
  observers: 2
settle: 1m
realtime: true
http:
  address: "::1"
  port: 7474
