# The settings of a plain host that 27105c41 adds to host-9227522f.yaml.
keyFile: keys
peers: [{name: n2, address: 192.0.2.2}]
fenceCommand: [/usr/local/bin/fence, "off"]
fenceTimeout: 40s
services:
  - name: db
    ips: [192.0.2.80]
    onClaim: [/usr/local/bin/promote]
    onRelease: [/usr/local/bin/demote]
    takeoverDelay: 1s
    checks:
      - {exec: [/usr/local/bin/caught-up], when: standby}
