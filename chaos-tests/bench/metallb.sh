# shellcheck shell=bash
# Sourced by the files of MetalLB: its own speaker in layer 2 mode.
# shellcheck source=chaos-tests/bench/product.sh
. "$(dirname "$0")/../product.sh"

pod_labels='{app: metallb, component: speaker}'
# shellcheck source=chaos-tests/bench/kubernetes.sh
. "$(dirname "$0")/../kubernetes.sh"

needs() { needs_kubernetes; }

version() {
  sed -n 's|^.*go.universe.tf/metallb v\([0-9.]*\).*|MetalLB \1|p' \
    "$BENCH_HOME/chaos-tests/kube/metallb/go.mod" | head -n 1
}

# The search for the program is not to count as MetalLB's start.
prepare() {
  service_ips_on_loopback
  ln -sf "$(tools)/metallb-speaker" "$BENCH_FOLDER/"
}

start() { speaker; }

# The flags and variables of its own manifest.
# shellcheck disable=SC2120 # metallb-fast passes one
speaker() { # [COMMAND ...] that runs it
  await_objects
  exec "$@" "$BENCH_FOLDER/metallb-speaker" --kubeconfig="$BENCH_SHARED/kubeconfig" \
    --namespace="$namespace" \
    --port=9120 --log-level=info --node-name="$BENCH_NODE" --pod-name="speaker-$BENCH_NODE" \
    --ml-bindaddr="$BENCH_ADDRESS" --ml-labels=app=metallb,component=speaker \
    --ml-secret-key-path="$BENCH_SHARED/key"
}

# Its log tells of each member that came and went, of itself too.
ready() {
  local peers
  read -ra peers <<<"$BENCH_PEERS"
  awk -v want=$((${#peers[@]} + 1)) '
    /MetalLB speaker starting/ { split("", up) }
    /"node event":"/ && match($0, /"node name":"[^"]*"/) {
      name = substr($0, RSTART, RLENGTH)
      if (/"node event":"NodeJoin"/) up[name]
      if (/"node event":"NodeLeave"/) delete up[name]
    }
    END { for (name in up) count++; exit count != want }' "$BENCH_FOLDER/log"
}

# A speaker that starts may announce the IP until it has met the others. For about 6 s it then
# takes a new claim for a repetition, and delays the announcement by up to 1.1 s.
warm() {
  local last
  last=$(sed -n '/"event":"serviceWithdrawn"/s/.*"ts":"\([^"]*\)".*/\1/p' "$BENCH_FOLDER/log" | tail -n 1)
  [[ -z $last ]] || ((EPOCHSECONDS - $(date --date="$last" +%s) >= 8))
}
