# kube-vip on layer 2, with its cloud provider and the API server's address.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: kube-vip-ds, namespace: kube-system}
spec:
  selector: {matchLabels: {name: kube-vip-ds}}
  template:
    metadata: {labels: {name: kube-vip-ds}}
    spec:
      containers:
        - name: kube-vip-ds
          image: example.com/kube-vip:v1.2.3
          args: [manager]
          env:
            - {name: vip_arp, value: "true"}
            - {name: vip_interface, value: "eth0"}
            - {name: svc_enable, value: "true"}
            - {name: cp_enable, value: "true"}
            - {name: address, value: "10.77.0.201"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: provider, namespace: kube-system}
spec:
  selector: {matchLabels: {name: provider}}
  template:
    metadata: {labels: {name: provider}}
    spec:
      containers:
        - name: provider
          image: example.com/kube-vip-cloud-provider:v0.0.12
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kubevip, namespace: kube-system}
data:
  range-global: 10.77.0.200-10.77.0.219
  cidr-shop: 10.77.0.208/29
  skip-end-ips-in-cidr: "true"
  search-order: desc
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: default
  annotations: {kube-vip.io/loadbalancerIPs: 10.77.0.200, kube-vip.io/vipHost: n1}
  labels: {implementation: kube-vip}
  finalizers: [service.kubernetes.io/load-balancer-cleanup]
spec: {type: LoadBalancer, ports: [{port: 80}], loadBalancerIP: 10.77.0.200}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.200"}]}
---
apiVersion: v1
kind: Service
metadata:
  name: dns-tcp
  namespace: default
  annotations: {kube-vip.io/loadbalancerIPs: 10.77.0.230, kube-vip.io/vipHost: n1}
spec: {type: LoadBalancer, ports: [{port: 53}]}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.230"}]}
---
apiVersion: v1
kind: Service
metadata:
  name: dns-udp
  namespace: default
  annotations: {kube-vip.io/loadbalancerIPs: 10.77.0.230, kube-vip.io/vipHost: n1}
spec: {type: LoadBalancer, ports: [{port: 53, protocol: UDP}]}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.230"}]}
---
apiVersion: v1
kind: Service
metadata:
  name: classed
  namespace: default
  annotations: {kube-vip.io/loadbalancerIPs: 10.77.0.214, kube-vip.io/vipHost: n1}
spec: {type: LoadBalancer, ports: [{port: 80}], loadBalancerClass: kube-vip.io/kube-vip-class}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.214"}]}
---
apiVersion: v1
kind: Service
metadata:
  name: foreign
  namespace: default
spec: {type: LoadBalancer, ports: [{port: 80}], loadBalancerClass: example.com/other}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.231"}]}
---
apiVersion: v1
kind: Service
metadata:
  name: idle
  namespace: default
  annotations: {kube-vip.io/loadbalancerIPs: 10.77.0.205, kube-vip.io/vipHost: n1}
spec: {type: LoadBalancer, selector: {app: idle}, ports: [{port: 80}]}
status:
  loadBalancer: {ingress: [{ip: "10.77.0.205"}]}
---
apiVersion: v1
kind: Service
metadata:
  name: new
  namespace: default
spec: {type: LoadBalancer, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata:
  name: cart
  namespace: shop
spec: {type: LoadBalancer, ports: [{port: 80}]}
