node: n1
bind: 192.0.2.1
keyFile: key
kubernetes:
  namespace: lb
  assign: true
  generateKey: true
  pools:
    - name: lan
      addresses: [192.0.2.100-192.0.2.120, 192.0.2.130, "2001:db8::100/120"]
    - name: public
      addresses:
        - 198.51.100.0/24
      autoAssign: false
      avoidBuggyIPs: true
      serviceAllocation:
        priority: 10
        namespaces: [shop, blog]
        namespaceSelectors:
          - matchLabels: {team: web}
        serviceSelectors:
          - matchExpressions:
              - {key: tier, operator: In, values: [edge]}
