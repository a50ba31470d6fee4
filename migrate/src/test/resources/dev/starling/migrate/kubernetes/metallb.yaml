# MetalLB with layer 2 and BGP. One Service has lost its pool, and one requests another IP.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: speaker, namespace: metallb-system}
spec:
  selector: {matchLabels: {name: speaker}}
  template:
    metadata: {labels: {name: speaker}}
    spec:
      volumes:
        - {name: memberlist, secret: {secretName: memberlist}}
        - {name: metallb-excludel2, configMap: {name: metallb-excludel2}}
      containers:
        - name: speaker
          image: example.com/metallb/speaker:v0.15.2
          args: [--ignore-exclude-lb]
          env:
            - {name: METALLB_BGP_TYPE, value: "native"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: controller, namespace: metallb-system}
spec:
  selector: {matchLabels: {name: controller}}
  template:
    metadata: {labels: {name: controller}}
    spec:
      containers:
        - name: controller
          image: example.com/metallb/controller:v0.15.2
          args: [--port=7472]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: metallb-excludel2, namespace: metallb-system}
data:
  excludel2.yaml: 'announcedInterfacesToExclude: [^lo$, ^storage]'
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: lan, namespace: metallb-system}
spec:
  addresses: [10.77.0.200-10.77.0.219]
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: public, namespace: metallb-system}
spec:
  addresses: [198.51.100.0/24]
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: lan, namespace: metallb-system}
spec:
  ipAddressPools: [lan]
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: public, namespace: metallb-system}
spec:
  ipAddressPools: [public]
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: tor, namespace: metallb-system}
spec:
  myASN: 65001
  peerASN: 65000
  peerAddress: 10.77.0.241
  password: lab-md5
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: default
  annotations: {metallb.io/ip-allocated-from-pool: lan}
spec: {type: LoadBalancer, ports: [{port: 80}]}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.200"}]}
---
apiVersion: v1
kind: Service
metadata:
  name: routed
  namespace: default
  annotations: {metallb.io/ip-allocated-from-pool: public}
spec: {type: LoadBalancer, ports: [{port: 80}]}
status:
  loadBalancer: {ingress: [{ip: "198.51.100.1"}]}
---
apiVersion: v1
kind: Service
metadata:
  name: orphan
  namespace: default
  annotations: {metallb.io/ip-allocated-from-pool: gone}
spec: {type: LoadBalancer, ports: [{port: 80}]}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.230"}]}
---
apiVersion: v1
kind: Service
metadata:
  name: moved
  namespace: default
  annotations: {metallb.io/ip-allocated-from-pool: lan, metallb.io/loadBalancerIPs: 10.77.0.202}
spec: {type: LoadBalancer, ports: [{port: 80}]}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.201"}]}
