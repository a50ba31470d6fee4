# Cilium with layer 2 for the namespace default, and BGP from two nodes for the namespace shop.
apiVersion: v1
kind: ConfigMap
metadata: {name: cilium-config, namespace: kube-system}
data:
  enable-l2-announcements: "true"
  enable-bgp-control-plane: "true"
---
apiVersion: cilium.io/v2
kind: CiliumLoadBalancerIPPool
metadata: {name: lan}
spec:
  blocks: [{cidr: 10.77.0.208/28}]
  allowFirstLastIPs: "No"
---
apiVersion: cilium.io/v2
kind: CiliumLoadBalancerIPPool
metadata: {name: lan6}
spec:
  blocks: [{start: "fd77::200", stop: "fd77::2ff"}]
---
apiVersion: cilium.io/v2
kind: CiliumLoadBalancerIPPool
metadata: {name: public}
spec:
  blocks: [{start: 198.51.100.1, stop: 198.51.100.9}]
  serviceSelector: {matchLabels: {io.kubernetes.service.namespace: shop}}
---
apiVersion: cilium.io/v2alpha1
kind: CiliumL2AnnouncementPolicy
metadata: {name: lan}
spec:
  loadBalancerIPs: true
  interfaces: [^eth0$]
  serviceSelector: {matchLabels: {io.kubernetes.service.namespace: default}}
---
apiVersion: cilium.io/v2
kind: CiliumBGPClusterConfig
metadata: {name: rack}
spec:
  nodeSelector: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n1, n2]}]}
  bgpInstances:
    - name: main
      localASN: 65001
      peers: [{name: tor, peerAddress: 10.77.0.241, peerASN: 65000, peerConfigRef: {name: tor}}]
---
apiVersion: cilium.io/v2
kind: CiliumBGPPeerConfig
metadata: {name: tor}
spec:
  authSecretRef: tor-auth
  timers: {holdTimeSeconds: 30, keepAliveTimeSeconds: 10}
  families: [{afi: ipv4, safi: unicast, advertisements: {matchLabels: {to: tor}}}]
---
apiVersion: cilium.io/v2
kind: CiliumBGPAdvertisement
metadata: {name: shop, labels: {to: tor}}
spec:
  advertisements:
    - advertisementType: Service
      service: {addresses: [LoadBalancerIP]}
      selector: {matchLabels: {io.kubernetes.service.namespace: shop}}
      attributes: {communities: {standard: ["65001:7"]}}
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: default
spec: {type: LoadBalancer, ports: [{port: 80}], ipFamilyPolicy: RequireDualStack}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.210"}, {ip: "fd77::210"}]}
  conditions:
    - {type: cilium.io/IPAMRequestSatisfied, status: "True", reason: satisfied, message: "",
       lastTransitionTime: "2026-01-01T00:00:00Z"}
---
apiVersion: v1
kind: Service
metadata:
  name: smtp
  namespace: default
  annotations: {lbipam.cilium.io/sharing-key: mail}
spec: {type: LoadBalancer, ports: [{port: 25}]}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.211"}]}
  conditions:
    - {type: cilium.io/IPAMRequestSatisfied, status: "True", reason: satisfied, message: "",
       lastTransitionTime: "2026-01-01T00:00:00Z"}
---
apiVersion: v1
kind: Service
metadata:
  name: imap
  namespace: default
  annotations: {lbipam.cilium.io/sharing-key: mail}
spec: {type: LoadBalancer, ports: [{port: 143}]}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.211"}]}
  conditions:
    - {type: cilium.io/IPAMRequestSatisfied, status: "True", reason: satisfied, message: "",
       lastTransitionTime: "2026-01-01T00:00:00Z"}
---
apiVersion: v1
kind: Service
metadata:
  name: routed
  namespace: shop
spec: {type: LoadBalancer, ports: [{port: 80}], loadBalancerClass: io.cilium/bgp-control-plane}
status:
  loadBalancer: {ingress: [{ip: "198.51.100.1"}]}
  conditions:
    - {type: cilium.io/IPAMRequestSatisfied, status: "True", reason: satisfied, message: "",
       lastTransitionTime: "2026-01-01T00:00:00Z"}
---
apiVersion: v1
kind: Service
metadata:
  name: new
  namespace: default
spec: {type: LoadBalancer, ports: [{port: 80}]}
