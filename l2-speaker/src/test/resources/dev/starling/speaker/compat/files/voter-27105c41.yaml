# The settings of a third vote, which 27105c41 adds.
keyFile: keys
peers: [{name: n2, address: 192.0.2.2}, {name: n3, address: 192.0.2.3}]
voteOnly: true
