# docs/addresses.md
services:
  - name: web
    ips: [192.0.2.100, "2001:db8::100"]
    address: owner
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/bgp-kubernetes.md
kubernetes:
  pools:
    - name: public
      addresses: [198.51.100.0/24]
      announce: [bgp]                 # default [l2]; both are allowed
      bgp: {communities: [no-export], nodeSelector: {role: edge}}
bgp:
  localAs: 65001
  peers:
    - {address: 192.0.2.254, as: 65000, nodeSelector: {rack: a}}
    - {address: 203.0.113.254, as: 65000, nodeSelector: "rack=b,!spot"}
keyFile: key
bind: 192.0.2.11
---
# docs/bgp-kubernetes.md
bgp:
  autodiscovery:
    fromLabels: {address: example.com/peer-ip, localAs: example.com/asn}
    fromAnnotations: {address: example.com/peer-ip}
    defaults: {as: 65000, bfd: true}
    passwordSecret: bgp-password
keyFile: key
bind: 192.0.2.11
kubernetes: {}
---
# docs/bgp.md
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]    # the speakers, by host name
bgp:
  localAs: 65001
  peers: [{address: 192.0.2.1, as: 65000}]                                   # the routers
services:
  - name: web
    ips: [198.51.100.100]
    announce: [bgp]
    address: healthy       # the speaker adds the IP to each node that announces it
    checks: [{tcp: 80}]    # a node withdraws the route while its web server is dead
node: n1
---
# docs/bgp.md
services:
  - name: web
    ips: [198.51.100.100]
    announce: [bgp]
    bgp:
      communities: ["65001:7", "large:65001:1:2", no-export]
      localPref: 200           # reaches iBGP peers only
      aggregationLength: 24    # announces 198.51.100.0/24 in place of the /32; the router's filter must allow that
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
bgp: {localAs: 65001, peers: [{address: 192.0.2.1, as: 65000}]}
---
# docs/bgp.md
bgp:
  localAs: 65001
  peers:
    - {address: 192.0.2.1, as: 65000, nodes: [n1], passwordFile: bgp-password}
    - {address: 203.0.113.1, as: 65010, nodes: [n2], localAs: 65002}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/bgp.md
bgp:
  localAs: 65001
  bfdProfiles: [{name: fast, receiveInterval: 100ms, transmitInterval: 100ms, multiplier: 3}]
  peers: [{address: 192.0.2.1, as: 65000, bfd: fast}]
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/bgp.md
bgp:
  bfdProfiles: [{name: fast, receiveInterval: 100ms, transmitInterval: 100ms}]
  staticBfd: [{address: 192.0.2.1, bfd: fast}]
services:
  - {name: web, ips: [198.51.100.100], announce: [static], address: healthy, checks: [{tcp: 80}]}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/commands.md
services:
  - name: db
    ips: [192.0.2.100, "2001:db8::100"]
    together: true
    onClaim: [/etc/starling/promote]
    onRelease: [/etc/starling/demote, --fast]
    commandTimeout: 30s       # the default
    commandUser: postgres     # optional
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/fast-withdrawal.md
bgp:
  localAs: 65001
  fastWithdrawal: true
  peers:
    - {address: 192.0.2.1, as: 65000}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/health-checks.md
services:
  - name: web
    ips: [192.0.2.100]
    checks:
      - {tcp: 80}
      - {http: "https://127.0.0.1:6443/readyz"}
      - {exec: [/usr/bin/pgrep, -x, haproxy], onFailure: exclude}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/host-probe.md
detection:
  hostProbe: true
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/hosts.md
keyFile: key
peers:
  - {name: n1, address: 192.0.2.11}
  - {name: n2, address: 192.0.2.12}
services:
  - name: web
    ips: [192.0.2.100, "2001:db8::100"]
    address: owner
    together: true
    prefer: [n1, n2]
    failback: 30s
    checks:
      - {tcp: 80}
node: n1
---
# docs/kubernetes-addresses.md
kubernetes:
  pools:
    - name: lan
      addresses: [192.0.2.100-192.0.2.120, "2001:db8::100/120"]
    - name: public
      addresses: [198.51.100.0/24]
      avoidBuggyIPs: true
      serviceAllocation:
        priority: 10
        namespaces: [shop]
        serviceSelectors:
          - matchLabels: {exposure: public}
keyFile: key
bind: 192.0.2.11
---
# docs/kubernetes.md
failback: 30s
bgp:
  localAs: '65001'
  peers:
  - {address: 192.0.2.1, as: '65000'}
kubernetes:
  assign: 'true'
  pools:
  - name: default
    addresses: [192.0.2.100-192.0.2.120]
  - name: routed
    addresses: [198.51.100.0/24]
    announce: [bgp]
    autoAssign: 'false'
keyFile: key
bind: 192.0.2.11
---
# docs/monitoring.md
kubernetes: {assign: 'true'}
keyFile: key
bind: 192.0.2.11
---
# docs/placement.md
services:
  - name: web
    ips: [192.0.2.100, "2001:db8::100"]
    together: true       # both IPs have one owner
    prefer: [n1, n2]     # n1, then n2, then the other nodes
    failback: 30s        # a node that returns or recovers waits 30 s; or never
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/restarts.md
restartGrace: 30s
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/settings.md
x-lan: &lan {interfaces: eth1, policy: unique}
services:
  - {<<: *lan, name: Web frontend, ips: 192.0.2.100/24}
  - {<<: *lan, name: Mail, ips: 192.0.2.101/24}
keyFile: key
peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}, {name: n3, address: 192.0.2.13}]
---
# docs/status-page.md
http:
  hosts: [lb.example.org]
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
    failback: 30s        # a returning n1 waits 30 s
    checks: [{tcp: 80}]  # the IP leaves a host whose web server is dead
node: n1
---
# packaging/starling.example.yaml
# An example of /etc/starling/starling.yaml. All hosts get the same file and the same key. As root:
#   (umask 077; starling keygen > /etc/starling/key)    # on one host; copy the key to the others
#   starling check && systemctl enable --now starling   # on each host, after you edited this file
# The speaker applies later changes by itself. docs/settings.md lists every setting.
keyFile: key

# A restart, an upgrade or a crash of the speaker moves no IP for this long (docs/restarts.md).
# The systemd unit sets 30s; 0s turns it off.
# restartGrace: 30s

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

  # An IP that each healthy host announces to the routers below (docs/bgp.md):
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
