keyFile: /etc/starling-key/secretkey
# MetalLB's speaker has 7946. Stay with this afterwards: to change it parts the group.
port: 7947
# For the swap: no claim before all speakers have met, or a minute has passed, so that each IP gets
# the owner that it has. Take it out afterwards (docs/guides/metallb.md).
settle: 1m
kubernetes:
  drainAnnotation: starling.dev/drain
