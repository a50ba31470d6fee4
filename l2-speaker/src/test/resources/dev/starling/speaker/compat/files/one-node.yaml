node: alpha
bind: "2001:db8::11"
oneNodeCluster: true
keyFile: /etc/starling/key
