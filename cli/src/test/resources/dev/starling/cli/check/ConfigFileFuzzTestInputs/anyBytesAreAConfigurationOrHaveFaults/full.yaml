# Every setting, none at its default.
node: n1
bind: 10.0.0.1
port: 7947
cluster: herd
peers:
- name: n2
  address: 10.0.0.2
- {name: n3, address: 10.0.0.3, port: 7949}
keyFile: keys/secretkey
services:
- name: web
  ips: [10.0.0.80, "2001:DB8::80"]
  interfaces: &links [eth0, eth1]
  nodes: [n1, n3]
  policy: unique
- name: mail
  ips:
  - fe80::25
  interfaces: *links
witness: [10.0.0.254, 2001:db8::1]
drain: true
detection: {interval: 25ms, timeout: 1s, observers: 6}
settle: 1m
http: {address: "::", port: 80}
