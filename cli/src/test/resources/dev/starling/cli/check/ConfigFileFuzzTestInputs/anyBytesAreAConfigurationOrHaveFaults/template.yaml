node: {{ name }}
bind: ${IP}
keyFile: “key”
peers: !include peers.yaml
