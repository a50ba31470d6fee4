%YAML 1.2
---
x-lan: &lan {interfaces: eth0, policy: Available}
node:	!!str a
keyFile: key
peers:
- {name: a, address: 10.1.0.1/24}
- {name: b, address: 10.1.0.2}
services:
  <<: *lan
  name: Name server
  ips: 10.1.0.53/24, 2001:db8::53
http.port: "0x50"
detection:
settle: 0.5 s
drain: No
---
