---
# The .deb on the control node. Leave it empty if you install Starling in another way.
starling_package: ""
# The text of /etc/starling/key, as `starling keygen` prints it.
starling_key: ""
# The template of /etc/starling/starling.yaml. It must say `keyFile: key`.
starling_template: starling.yaml.j2
# The group that may read both files, for a speaker that runs without root.
starling_group: root
