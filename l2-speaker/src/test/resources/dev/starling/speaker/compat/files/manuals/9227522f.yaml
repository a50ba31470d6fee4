# docs/getting-started/hosts.md
# on n1 and n2
keyFile: key
peers:                     # each name is what `hostname` prints there
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
services:
  - name: web
    ips: [192.0.2.100]     # a free address of the hosts' subnet
    prefer: [n1, n2]       # n1 is the owner while it is healthy
    checks: [{tcp: 8080}]  # a host is healthy while this port is open
    connections: {drain: 5m, reset: true}  # open connections survive a planned move; not for a database
node: n1
---
# docs/guides/addresses.md
services:
  - name: web
    ips: [192.0.2.100]
    routes:
      - {to: 198.51.100.0/24, via: 192.0.2.1, source: 192.0.2.100}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/commands.md
services:
  - name: web
    ips: [192.0.2.100]
    webhookFile: /etc/starling/webhook
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/fast-failover.md
detection: {interval: 3ms, timeout: 12ms}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/health-checks.md
services:
  - name: db
    ips: [192.0.2.100]
    checks:
      - {name: primary, http: "http://127.0.0.1:8008/primary", role: true}
      - {name: health, http: "http://127.0.0.1:8008/health"}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/health-checks.md
services:
  - name: redis
    ips: [192.0.2.100]
    checks:
      - {exec: [/bin/sh, -c, 'role=$(redis-cli -e role) || exit 2; echo "$role" | grep -qx master'], role: true}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/postgresql.md
# on each host
keyFile: key
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
services:
  - name: db
    ips: [192.0.2.100]
    checks: [{exec: [/usr/lib/postgresql/15/bin/pg_isready], user: postgres}]
    onClaim: [/etc/starling/promote]
    onRelease: [/etc/starling/demote]
    commandUser: postgres
node: n1
---
# README.md
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]    # by host name
services:
  - name: web
    ips: [192.0.2.100]
    prefer: [n1, n2]     # n1 owns the IP while it is healthy
    checks: [{tcp: 80}]  # the IP leaves a host whose web server is dead
    connections: {drain: 5m}    # open connections survive a planned move; not for a database
node: n1
---
# packaging/starling.example.yaml
# An example of /etc/starling/starling.yaml. All hosts get the same file and the same key. As root:
#   starling keygen -o /etc/starling/key                # on one host; copy it with scp -p
#   starling check && systemctl enable --now starling   # on each host, after you edited this file
# The speaker applies later changes by itself. docs/reference/settings.md lists every setting.
# yaml-language-server: $schema=/usr/share/starling/starling.schema.json
keyFile: key

# A restart, an upgrade or a crash of the speaker moves no IP for this long (docs/guides/restarts.md).
# The systemd unit sets 30s; 0s turns it off.
# restartGrace: 30s

# The connections of a dead host are reset (docs/guides/connections.md).
connections: {reset: true}

# Every host. Each finds its own entry by its host name.
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}

services:
  - name: web
    ips: [192.0.2.100]
    # Open connections stay with a host that loses the IP, so two hosts serve at once.
    connections: {drain: 5m}
    # together: true      # all IPs of the service have one owner
    # prefer: [n1, n2]    # n1 owns the IP while it is healthy
    # failback: 30s       # how long a returning host waits for its IP; or never
    # checks:             # the IP leaves a host whose check fails
    #   - {tcp: 80}
    #   - {exec: [/usr/bin/pgrep, haproxy]}

  # A primary with a standby (docs/guides/commands.md):
  # - name: db
  #   ips: [192.0.2.101]
  #   onClaim: [/etc/starling/promote]
  #   onRelease: [/etc/starling/demote]

  # An IP that each healthy host announces to the routers below (docs/guides/bgp.md):
  # - name: anycast
  #   ips: [198.51.100.100]
  #   announce: [bgp]     # or [l2, bgp]; the default is [l2]
  #   address: healthy

# BGP needs FRR: apt install frr
# bgp:
#   localAs: 65001
#   peers:
#     - {address: 192.0.2.1, as: 65000}    # also nodes, bfd, passwordFile
node: n1
