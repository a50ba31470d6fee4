# docs/hosts.md
node: n1
bind: 192.0.2.11
keyFile: /etc/starling/key
peers:
  - {name: n2, address: 192.0.2.12}
  - {name: n3, address: 192.0.2.13}
services:
  - name: web
    ips: [192.0.2.100, "2001:db8::100"]
---
# docs/kubernetes.md
keyFile: /etc/starling-key/secretkey
kubernetes:
  drainAnnotation: starling.dev/drain
  pools:
    - {name: lan, addresses: [192.0.2.100-192.0.2.120]}
bind: 192.0.2.11
---
# docs/kubernetes.md
keyFile: /etc/starling-key/secretkey
port: 7947
settle: 1m
kubernetes:
  drainAnnotation: starling.dev/drain
  secret: metallb-memberlist
bind: 192.0.2.11
---
# README.md
kubernetes:
  drainAnnotation: starling.dev/drain
  pools:
    - {name: lan, addresses: [192.0.2.100-192.0.2.120]}
keyFile: key
bind: 192.0.2.11
