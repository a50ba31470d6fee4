# The settings of a plain host that feb4e099 adds to host-89306565.yaml.
keyFile: keys
peers: [{name: n2, address: 192.0.2.2}]
serviceProbes: false
services:
  - name: public
    ips: [192.0.2.82]
    gateway: [192.0.2.254]
  - name: rented
    ips: [203.0.113.7]
    announce: [provider]
    routeCommand: [/bin/true]
