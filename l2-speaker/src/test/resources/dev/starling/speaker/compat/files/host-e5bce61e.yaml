# The settings of a plain host that e5bce61e adds to host-31c7adf5.yaml.
keyFile: keys
peers: [{name: n2, address: 192.0.2.2}]
spread: even
detection: {stallGrace: 2s}
connections: {drain: 5m, reset: true}
services:
  - name: web
    ips: [192.0.2.80]
    connections: {drain: 1m, reset: false}
    checks:
      - {tcp: 80, weight: 15}
      - {tcp: 81, when: owner, startup: 10s, backoff: 1m}
    onClaim: [/usr/bin/systemctl, start, app]
  - name: gateway
    together: true
    address: link
    ips: [{ip: 192.0.2.81, interfaces: [eth0]}, {ip: 198.51.100.81, interfaces: [eth1]}]
