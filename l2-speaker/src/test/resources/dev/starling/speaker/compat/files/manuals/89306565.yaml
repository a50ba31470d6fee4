# docs/guides/addresses.md
services:
  - name: web
    ips: [192.0.2.100]
    address: owner
    routes:
      - {to: 198.51.100.0/24, via: 192.0.2.1, source: 192.0.2.100}
      - {to: 192.0.2.50, interface: eth0, source: 192.0.2.100}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/balance.md
services:
  - name: web
    ips: [192.0.2.100]
    address: owner
    checks: [{tcp: "bind:80"}]    # port 80 on the node's own address
    balance: true
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/balance.md
services:
  - name: web
    ips: [192.0.2.100]
    checks: [{tcp: "bind:80"}]
    balance:
      ports: [tcp/80, 443]    # 443 is TCP and UDP; the owner serves the other ports
      weights: {n1: 3}        # the other nodes have 1
      hash: client            # all flows of a client's address reach one node
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/firewalls.md
services:
  - name: web
    ips: [192.0.2.100]
    address: owner
    checks: [{http: "http://127.0.0.1:80/"}]   # not {tcp: 80}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/haproxy.md
# on n1 and n2
keyFile: key
connections: {drain: 5m, reset: true}
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
services:
  - name: web
    ips: [192.0.2.100]
    address: owner
    prefer: [n1, n2]
    checks: [{http: "http://127.0.0.1:8404/healthz"}]
node: n1
---
# docs/guides/health-checks.md
services:
  - name: web
    ips: [192.0.2.100]
    checks:
      - {tcp: 80}
      - {http: "https://127.0.0.1:6443/readyz", status: [200]}
      - {dns: www.example.com}
      - {exec: [/usr/bin/pgrep, -x, haproxy], onFailure: exclude}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/health-checks.md
services:
  - name: web
    ips: [192.0.2.100]
    checks:
      - {tcp: 80}
      - {tcp: "198.51.100.9:873", weight: 15}    # the backup server
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/kubernetes-addresses.md
kubernetes: {externalIPs: 'true', assign: 'true'}
keyFile: key
bind: 192.0.2.11
---
# docs/guides/kubernetes-maintenance.md
kubernetes: {cordonedLast: 'true', assign: 'true'}
keyFile: key
bind: 192.0.2.11
---
# docs/guides/placement.md
failbackDamping: false
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/postgresql.md
# on n1 and n2
keyFile: key
connections: {reset: true}   # clients of a dead primary get an error instead of waiting
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
  - {name: n3, address: 192.0.2.13}
services:
  - name: db
    ips: [192.0.2.100]
    nodes: [n1, n2]
    policy: unique
    failback: never          # a rebuilt standby must not take the IP back
    address: owner
    checks:
      - {exec: [/usr/lib/postgresql/15/bin/pg_isready, -U, postgres], user: postgres,
         interval: 1s, fall: 3, onFailure: exclude}
    onClaim: [/etc/starling/promote]
    onRelease: [/etc/starling/fence]
    commandUser: postgres
    commandTimeout: 90s
node: n1
---
# docs/guides/postgresql.md
# on n3
keyFile: key
connections: {reset: true}
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
  - {name: n3, address: 192.0.2.13}
services:
  - {name: db, ips: [192.0.2.100], nodes: [n1, n2], policy: unique, failback: never, address: owner,
     checks: [{exec: [/bin/true], interval: 1m, onFailure: exclude}]}
node: n1
---
# docs/guides/resolvers.md
# on n1 and n2
keyFile: key
connections: {drain: 5m, reset: true}  # for queries over TCP
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
services:
  - name: dns
    ips: [192.0.2.53]
    address: owner
    prefer: [n1, n2]
    checks: [{dns: www.home.arpa}]
node: n1
