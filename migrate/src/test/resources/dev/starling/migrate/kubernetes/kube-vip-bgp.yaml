# kube-vip with BGP, without a cloud provider.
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
            - {name: svc_enable, value: "true"}
            - {name: bgp_enable, value: "true"}
            - {name: bgp_as, value: "65001"}
            - {name: bgp_peers, value: "10.77.0.241:65000:lab-md5:false"}
---
apiVersion: v1
kind: Service
metadata:
  name: routed
  namespace: default
  annotations: {kube-vip.io/loadbalancerIPs: 198.51.100.1, kube-vip.io/vipHost: n1}
spec: {type: LoadBalancer, ports: [{port: 80}]}
status:
  loadBalancer: {ingress: [{ip: "198.51.100.1"}]}
