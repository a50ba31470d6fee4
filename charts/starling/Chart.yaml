apiVersion: v2
name: starling
description: Assigns the IPs of LoadBalancer Services, and announces them by ARP, NDP or BGP
type: application
# bin/chart sets both versions in the packaged chart.
version: 0.6.0
appVersion: dev
keywords: [load-balancer, bare-metal, arp, bgp]
