bgp:
  myASN: 1.10
  localAs: AS65001
  peers:
    - 192.0.2.1:65000:word:false
    - {address: "fe80::1", as: 1.10, holdTime: 9, password: a,b, vrf: red}
services: [{name: a, ips: 169.254.0.1, announce: "layer2, bgp", bgp.communities: "1:2:3 noexport"}]
