# The settings of a plain host that 67440cb8 adds to host-d42ecceb.yaml.
keyFile: keys
peers: [{name: n2, address: 192.0.2.2}]
services:
  - name: web
    ips: [192.0.2.80]
    onStateChange: [/usr/local/bin/report, web]
