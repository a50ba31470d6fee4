# docs/getting-started/hosts.md
# on n1 and n2
keyFile: key
connections: {drain: 5m, reset: true}  # open connections survive a planned move
peers:                     # each name is what `hostname` prints there
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
services:
  - name: web
    ips: [192.0.2.100]     # a free address of the hosts' subnet
    address: owner         # the speaker adds the IP to the host that owns it
    prefer: [n1, n2]       # n1 is the owner while it is healthy
    checks: [{tcp: 8080}]  # a host is healthy while this port is open
node: n1
---
# docs/guides/commands.md
services:
  - name: db
    ips: [192.0.2.100]
    onClaim: [/etc/starling/promote]
    onRelease: [/etc/starling/demote, --fast]
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/connections.md
connections: {drain: 5m, reset: true}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/gateways.md
services:
  - name: gateway
    ips:
      - {ip: 192.0.2.1/24, interfaces: [eth0]}
      - {ip: "fe80::1/64", interfaces: [eth0]}
      - {ip: 198.51.100.2/24, interfaces: [eth1]}
    together: true
    address: link
witness: [192.0.2.250]    # always on, and in the LAN
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/health-checks.md
services:
  - name: web
    ips: [192.0.2.100]
    checks:
      - {tcp: 80}
      - {http: "https://127.0.0.1:6443/readyz", status: [200]}
      - {exec: [/usr/bin/pgrep, -x, haproxy], onFailure: exclude}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/health-checks.md
services:
  - name: app
    ips: [192.0.2.100]
    onClaim: [systemctl, start, app]
    onRelease: [systemctl, stop, app]
    checks: [{tcp: 80, when: owner}]
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/placement.md
services:
  - name: web
    ips: [192.0.2.100, "2001:db8::100"]
    together: true       # both IPs have one owner
    prefer: [n1, n2]     # n1, then n2, then the other nodes
    failback: 30s        # a node that returns or recovers waits 30 s
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/spread.md
spread: even
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# README.md
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]    # by host name
services:
  - name: web
    ips: [192.0.2.100]
    address: owner       # the speaker adds the IP to the owner's host
    prefer: [n1, n2]     # n1 owns the IP while it is healthy
    checks: [{tcp: 80}]  # the IP leaves a host whose web server is dead
node: n1
---
# packaging/starling.example.yaml
# An example of /etc/starling/starling.yaml. All hosts get the same file and the same key. As root:
#   (umask 077; starling keygen > /etc/starling/key)    # on one host; copy the key to the others
#   starling check && systemctl enable --now starling   # on each host, after you edited this file
# The speaker applies later changes by itself. docs/reference/settings.md lists every setting.
keyFile: key

# A restart, an upgrade or a crash of the speaker moves no IP for this long (docs/guides/restarts.md).
# The systemd unit sets 30s; 0s turns it off.
# restartGrace: 30s

# Open connections stay with a host that loses their IP, and those of a dead host are reset
# (docs/guides/connections.md). Two hosts serve at once during a drain: omit it for a database.
connections: {drain: 5m, reset: true}

# Every host. Each finds its own entry by its host name.
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}

services:
  - name: web
    ips: [192.0.2.100]
    address: owner        # the speaker adds the IP to the host that owns it
    # together: true      # all IPs of the service have one owner
    # prefer: [n1, n2]    # n1 owns the IP while it is healthy
    # failback: 30s       # how long a returning host waits for its IP; or never
    # checks:             # the IP leaves a host whose check fails
    #   - {tcp: 80}
    #   - {exec: [/usr/bin/pgrep, haproxy]}
    # onClaim: [/etc/starling/promote]
    # onRelease: [/etc/starling/demote]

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
