# shellcheck shell=bash
# Sourced by the files of Starling on Kubernetes.
# shellcheck source=chaos-tests/bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts

pod_labels='{app.kubernetes.io/name: starling, app.kubernetes.io/component: speaker}'
# shellcheck source=chaos-tests/bench/kubernetes.sh
. "$(dirname "$0")/../kubernetes.sh"

title() { echo 'Starling on Kubernetes'; }

needs() { is_built && needs_kubernetes; }

# The manifests have no health check of an application.
unset -f health_check

prepare() {
  service_ips_on_loopback
  {
    sed -e "s|^keyFile: .*|keyFile: $BENCH_SHARED/key/secretkey|" \
      -e "/^kubernetes:/a\\  kubeconfig: $BENCH_SHARED/kubeconfig" \
      "$BENCH_HOME/kustomize/base/starling.yaml"
    echo "witness: [$BENCH_WITNESS]"
    settings
    keep_connections
    [[ -z ${STARLING_SETTINGS:-} ]] || echo "$STARLING_SETTINGS"
  } >"$BENCH_FOLDER/starling.yaml"
}

start() {
  await_objects
  export STARLING_NODE=$BENCH_NODE STARLING_BIND=$BENCH_ADDRESS STARLING_NAMESPACE=$namespace
  export STARLING_BEST_EFFORT=connections,ping
  speaker
}
