# The settings of a plain host that d42ecceb adds to host-feb4e099.yaml.
keyFile: keys
peers: [{name: n2, address: 192.0.2.2}]
services:
  - name: web
    ips: [192.0.2.80]
    probePorts: [80, 443]
