node: n1
keyFile: key
peers:
  - {name: n1, address: 192.0.2.1}
  - {name: n2, address: 192.0.2.2}
services:
  - name: web
    ips: [192.0.2.80]
    checks: [{tcp: 80}]
    balance:
      hash: client
      weights:
        n1: 3
        n2: 0
      ports:
        - 443
        - udp/53
        - 80/tcp
  - name: dns
    ips: [192.0.2.53]
    balance: true
