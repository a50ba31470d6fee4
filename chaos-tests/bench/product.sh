# shellcheck shell=bash
# Sourced by each product's file: what a product does if its file does not say otherwise, and the
# dispatcher. chaos-tests/bench/README.md tells when bin/bench asks for what, and what it hands over.

# Fails, and says why, if the product cannot run on this machine; may install it.
needs() { :; }

# The product's name and version, in one line.
version() { basename "$0" .sh; }

# Its name in a table, for a reader.
title() { basename "$0" .sh; }

# Words that describe the product: slow if it takes seconds to fail over, holds if it leaves the IP
# with a host whose daemon has crashed, optional if it is measured only when it is named.
traits() { :; }

# Tells the main process to end, in the best way that the product documents for a restart.
restart() { kill -TERM "$1"; } # PID

# Brings the node's kernel to what it is after boot, and writes the product's configuration.
prepare() { :; }

# Succeeds if this node is a full member of the whole cluster and could be put to the test.
ready() { :; }

# Succeeds once a ready node has finished the work that follows its start.
warm() { :; }

# A product that needs more than its nodes defines beside: what runs on a machine of its own.

# A product that can check the application defines health_check, which its prepare calls if
# BENCH_APP_PORT is set. Only such a product gets the fault app.

# The process ids of everything that runs on the node: nothing but the product does.
pids() { ip netns pids "$BENCH_NAMESPACE"; }

# Puts each service IP on the loopback, or takes it from there: a product that answers by frames
# of its own needs the first, one that adds the address to the card the second.
service_ips_on_loopback() {
  local ip
  for ip in $BENCH_SERVICE_IPS; do
    ip addr replace "$(host_prefix "$ip")" dev lo
  done
}
no_service_ips() {
  local ip card
  for ip in $BENCH_SERVICE_IPS; do
    for card in lo "$BENCH_CARD"; do
      ip addr del "$(host_prefix "$ip")" dev "$card" 2>/dev/null || true
    done
  done
}
host_prefix() { if [[ $1 == *:* ]]; then echo "$1/128"; else echo "$1/32"; fi; } # IP

# Does what the first argument says; to be called at the end of a product's file.
act() {
  case ${1:-} in
    needs | version | title | prepare | start | ready | warm | pids | beside) "$1" ;;
    restart) restart "$2" ;;
    extras)
      traits
      ! declare -F beside >/dev/null || echo beside
      ! declare -F health_check >/dev/null || echo checks
      ;;
    *)
      echo "usage: $0 needs | version | prepare | start | ready | pids | beside | extras | title | warm | restart PID (see chaos-tests/bench/README.md)" >&2
      return 2
      ;;
  esac
}
