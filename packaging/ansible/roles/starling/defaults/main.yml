---
# The .deb on the control node. Leave it empty if you install Starling in another way.
starling_package: ""
# The text of /etc/starling/key, as `starling keygen` prints it. If it is empty, a host keeps its
# key or gets that of a peer, and the first host makes one.
starling_key: ""
# The inventory's hosts that share the key.
starling_hosts: "{{ groups.starling | default(ansible_play_hosts_all) }}"
# The template of /etc/starling/starling.yaml. It must say `keyFile: key`.
starling_template: starling.yaml.j2
# The group that may read both files, for a speaker that runs without root.
starling_group: root
# How long a changed speaker runs before the role judges it. Raise it for checks that fail slowly.
starling_watch_seconds: 5
# Set it to false for a change that makes a host worse on purpose, such as a new `cluster`.
starling_verify: true
