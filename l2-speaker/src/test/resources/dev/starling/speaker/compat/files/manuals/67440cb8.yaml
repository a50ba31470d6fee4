# docs/guides/addresses.md
services:
  - name: web
    ips: [192.0.2.100]
    address: owner
    routes:
      - {to: 198.51.100.0/24, via: 192.0.2.1, source: 192.0.2.100}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/balance.md
services:
  - name: web
    ips: [192.0.2.100]
    address: owner
    checks: [{http: "http://bind:80/"}]    # a hung server would pass a tcp check
    balance: true
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/bgp-kubernetes.md
bgp:
  autodiscovery:
    fromLabels: {address: example.com/peer-ip, localAs: example.com/asn}
    defaults: {as: 65000, bfd: true}
    passwordSecret: bgp-password
keyFile: key
bind: 192.0.2.11
kubernetes: {}
---
# docs/guides/commands.md
services:
  - name: web
    ips: [192.0.2.100]
    onStateChange:
      - /bin/sh
      - -c
      - |
        echo "It was $STARLING_OLD_STATE. Reason: $STARLING_REASON" \
          | mail -s "$STARLING_SERVICE on $STARLING_NODE: $STARLING_NEW_STATE" ops@example.com
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/commands.md
services:
  - name: web
    ips: [192.0.2.100]
    onStateChange:
      - /bin/sh
      - -c
      - |
        text="$STARLING_SERVICE on $STARLING_NODE: $STARLING_OLD_STATE -> $STARLING_NEW_STATE ($STARLING_REASON)"
        curl -fsS --max-time 5 --retry 3 -H 'Content-Type: application/json' \
          -d "{\"text\": \"$text\"}" https://chat.example.com/hook
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/host-probe.md
detection: {hostProbe: true}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/guides/kubernetes-addresses.md
kubernetes:
  assign: 'true'
  pools:
  - name: lan
    addresses: [192.0.2.100-192.0.2.120, '2001:db8::100/120']
  - name: public
    addresses: [198.51.100.0/24]
    avoidBuggyIPs: 'true'
    serviceAllocation:
      priority: '10'
      namespaces: [shop]
keyFile: key
bind: 192.0.2.11
---
# packaging/starling.example.yaml
# An example of /etc/starling/starling.yaml. All hosts get the same file and the same key. As root:
#   (umask 077; starling keygen > /etc/starling/key)    # on one host; copy the key to the others
#   starling check && systemctl enable --now starling   # on each host, after you edited this file
# The speaker applies later changes by itself. docs/reference/settings.md lists every setting.
# yaml-language-server: $schema=/usr/share/starling/starling.schema.json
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
