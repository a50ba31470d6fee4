# docs/guides/fast-failover.md
detection: {interval: 5ms, timeout: 17ms}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/health-checks.md
services:
  - name: db-read
    ips: [192.0.2.101]
    failback: never
    checks:
      - {name: replica, http: "http://127.0.0.1:8008/replica", onFailure: exclude}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/health-checks.md
services:
  - name: redis
    ips: [192.0.2.100]
    checks:
      - name: master
        role: true
        exec:
          - /bin/sh
          - -c
          - |
            # Exit code 1 means a replica, and 2 an unknown role.
            role=$(redis-cli -e role) || exit 2
            master=$(redis-cli -e -p 26379 sentinel get-master-addr-by-name mymaster | head -n 1)
            [ -n "$master" ] || exit 2
            hostname -I | grep -qwF "$master" && echo "$role" | grep -qx master
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/health-checks.md
services:
  - name: db
    ips: [192.0.2.100]
    onClaim: [/etc/starling/promote]
    onRelease: [/etc/starling/demote]
    checks:
      - {name: ready, exec: [/usr/bin/pg_isready], timeout: 1s}
      - {name: streaming, exec: [/etc/starling/is-streaming], when: standby}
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
    checks:
      - {name: ready, exec: [/usr/lib/postgresql/15/bin/pg_isready], user: postgres}
      - {name: streaming, exec: [/etc/starling/is-streaming], user: postgres, when: standby, interval: 1s}
    onClaim: [/etc/starling/promote]
    onRelease: [/etc/starling/demote]
    commandTimeout: 2m
node: n1
---
# docs/guides/primary.md
fenceCommand: [/bin/sh, -c, 'ipmitool -I lanplus -H "$STARLING_PEER-bmc" -U starling -f /etc/starling/bmc-password chassis power off']
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/small-boards.md
detection: {interval: 250ms, timeout: 900ms}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/third-vote.md
keyFile: key
voteOnly: true
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
  - {name: n3, address: 198.51.100.13}
node: n1
---
# docs/guides/virtual-machines.md
services:
  - name: web
    ips: [192.0.2.100]
    takeoverDelay: 5s
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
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

  # A primary with a standby (docs/guides/primary.md):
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
