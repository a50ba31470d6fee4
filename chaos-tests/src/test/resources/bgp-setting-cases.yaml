# The cases of EverySettingIT. Each has its own addresses, session and service.
#   peer, profile, static, service   settings of the node; `bgp` applies to the whole lab
#   router, bfdPeer, nft             the router's lines for the neighbor, for BFD and for its firewall
#   neighbor, bfd, path              patterns that the router's JSON must have
#   ipv6, far, onLink                the session runs over IPv6, between loopbacks, or by a host route
#   only, never                      the traits of a lab that the case needs or cannot have
#   needsZebra                       the nodes that have no session without zebra, and must say so
#   problem                          the cause that the status must report
defaults: {}
ipv6: {ipv6: true}
whole-node:
  bgp:
    localAs: $AS
    routerId: $ID
    fastWithdrawal: true
    announceDelay: 200ms
    guardTimeout: 5s
    frr: {programs: "$PROGRAMS", sockets: /run/starling/mine, external: false}
  peer: {routerId: $ID, nodes: [n1, n2]}
  neighbor: ["remoteRouterId:$ID,"]
  path: ["metric:[1-9]"]
any-external: {never: [INTERNAL], peer: {as: external}}
any-internal: {only: [INTERNAL], peer: {as: internal}}
local-as:
  never: [INTERNAL] # FRR 8.4 has no eBGP with the AS of an iBGP peer
  peer: {localAs: 4200000001}
  router: [remote-as 4200000001]
  path: ["string:4200000001,"]
port:
  peer: {port: 1179}
  nft:
    - prerouting ip daddr $ROUTER tcp dport 179 drop
    - prerouting ip daddr $ROUTER tcp dport 1179 tcp dport set 179
    - output ip saddr $ROUTER tcp sport 179 tcp sport set 1179
listening:
  bgp: {listenPort: 1790}
  peer: {port: 1, connectTime: 60s}
  router: [port 1790]
  neighbor: ["portForeign:1790,"]
timers:
  peer: {holdTime: 4s, keepaliveTime: 1s, connectTime: 2s}
  neighbor: ["bgpTimerHoldTimeMsecs:4000,"]
no-hold-timer: {peer: {holdTime: 0s}, neighbor: ["bgpTimerHoldTimeMsecs:0,"]}
password: {peer: {passwordFile: password}, router: [password lab-only]}
password-ipv6: {ipv6: true, peer: {passwordFile: password}, router: [password lab-only]}
password-listening:
  peer: {port: 1, connectTime: 60s, passwordFile: password}
  router: [port 1790, password lab-only]
graceful:
  peer: {gracefulRestart: true, bfd: true}
  router: [bfd]
  neighbor: ["remoteGrMode:Restart"]
multihop:
  never: [INTERNAL]
  far: true
  peer: {multihop: true, source: "$NODE"}
  profile: {minimumTtl: 100}
  router: [ebgp-multihop, bfd]
  nft: [output ip saddr $ROUTER udp dport 4784 ip ttl set 100]
  bfd: ["multihop:true"]
multihop-ipv6:
  never: [INTERNAL]
  far: true
  ipv6: true
  peer: {multihop: true, bfd: true}
  router: [ebgp-multihop, bfd]
reflector: {only: [INTERNAL], far: true, peer: {bfd: true}, router: [bfd], bfd: ["multihop:true"]}
reflector-ipv6: {only: [INTERNAL], far: true, ipv6: true, profile: {echo: true}, router: [bfd]}
forced-multihop:
  only: [INTERNAL]
  peer: {multihop: true, bfd: true}
  bfdPeer: multihop local-address $ROUTER
on-link: {only: [INTERNAL], onLink: true, peer: {bfd: true}, router: [bfd], bfd: ["multihop:false"]}
on-link-ipv6: {only: [INTERNAL], onLink: true, ipv6: true, peer: {bfd: true}, router: [bfd]}
dual-stack: {only: [BOTH_FAMILIES], needsZebra: [n1, n2], peer: {dualStack: true}}
dual-stack-ipv6: {only: [BOTH_FAMILIES], needsZebra: [n1], ipv6: true, peer: {dualStack: true}}
extended-next-hop:
  needsZebra: [n1]
  only: [BOTH_FAMILIES]
  ipv6: true
  peer: {dualStack: true}
  router: [capability extended-nexthop]
unnumbered:
  only: [BOTH_FAMILIES]
  needsZebra: [n1, n2]
  peer: {interface: uplink, bfd: true}
  router: [bfd]
bfd-timers:
  profile: {receiveInterval: 410ms, transmitInterval: 420ms, multiplier: 7}
  router: [bfd]
  bfd: ["remote-receive-interval:410", "remote-transmit-interval:420", "remote-detect-multiplier:7"]
bfd-passive: {profile: {passive: true}, router: [bfd]}
bfd-ipv6: {ipv6: true, peer: {bfd: true}, router: [bfd]}
echo:
  profile: {echo: true, echoInterval: 310ms}
  router: [bfd]
  bfd: ["remote-echo-receive-interval:310"]
echo-ipv6: {ipv6: true, profile: {echo: true, echoInterval: 300ms}, router: [bfd]}
echo-dropped:
  never: [ZEBRA_BLOCKED]
  profile: {echo: true}
  router: [bfd]
  nft: [prerouting ip daddr $NODE udp dport 3785 drop]
  problem: bfd_echo_lost
# FRR 8.4 has no static routes with BFD, so the router ties a BGP route to the static session.
static: {static: {nodes: [n1, n2]}, router: [bfd]}
static-echo: {static: {}, profile: {echo: true, echoInterval: 300ms}, router: [bfd]}
static-multihop:
  ipv6: true
  static: {multihop: true, source: "$NODE"}
  bfdPeer: multihop local-address $ROUTER
communities:
  service: {peers: [communities], communities: ["65001:7", "large:65001:1:2", no-export]}
  path: ["65001:7 no-export", "65001:1:2"]
local-pref: {only: [INTERNAL], service: {localPref: 300}, path: ["locPrf:300,"]}
aggregate: {service: {aggregationLength: 24}, path: ["prefix:[0-9.]+/24"]}
aggregate-ipv6: {ipv6: true, service: {aggregationLengthV6: 64}, path: ["prefix:[0-9a-f:]+/64"]}
owner-only: {service: {ownerOnly: true}}
