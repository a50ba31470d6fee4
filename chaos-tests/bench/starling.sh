# shellcheck shell=bash
# Sourced by the files of Starling: the speaker of this folder. STARLING_SETTINGS holds lines that
# each speaker's file ends with.
# shellcheck source=chaos-tests/bench/product.sh
. "$(dirname "$0")/../product.sh"

needs() { is_built; }

program() { echo "$BENCH_HOME/bin/starling"; }

is_built() {
  compgen -G "$BENCH_HOME/l2-speaker/target/starling/lib/*.jar" >/dev/null && return 0
  echo "Starling is not built; run bin/build first" >&2
  return 1
}

version() {
  local settings=${STARLING_SETTINGS:+ (${STARLING_SETTINGS//$'\n'/; })}
  echo "Starling $("$BENCH_HOME/bin/starling" version | sed -n '1s/^starling //p')$settings"
}

title() { echo Starling; }

# The grace of the shipped units and manifests, and the signal for a restart.
# shellcheck disable=SC2317 # act calls the functions
keep_ips_in_restarts() {
  export STARLING_RESTART_GRACE=30s
  traits() { echo holds; }
  restart() { kill -USR1 "$1"; }
}

# Prints further lines of the settings file.
settings() { :; }

short_timers() { echo 'detection: {interval: 2ms, timeout: 4ms}'; }

keep_connections() {
  [[ -z ${BENCH_CONNECTIONS:-} ]] || echo 'connections: {drain: 5m, reset: true}'
}

place_service_ips() { service_ips_on_loopback; }

# As in the README's file, the owner adds the address, and keeps connections.
# shellcheck disable=SC2317 # act calls the functions
use_the_readmes_service() {
  place_service_ips() { no_service_ips; }
  keep_connections() { echo "connections: {drain: 5m${BENCH_CONNECTIONS:+, reset: true}}"; }
}

health_check() { echo "    checks: [{tcp: $BENCH_APP_PORT}]"; }

prepare() {
  local peer
  place_service_ips
  if [[ ! -e $BENCH_SHARED/key ]]; then
    (umask 077 && head -c 32 /dev/urandom | base64 >"$BENCH_SHARED/key")
  fi
  {
    echo "node: $BENCH_NODE"
    echo "bind: $BENCH_ADDRESS"
    echo "keyFile: $BENCH_SHARED/key"
    echo "peers:"
    for peer in $BENCH_PEERS; do
      echo "  - {name: ${peer%%=*}, address: ${peer#*=}}"
    done
    echo "services:"
    echo "  - name: web"
    echo "    ips: [${BENCH_SERVICE_IPS// /, }]"
    echo "    interfaces: [$BENCH_CARD]"
    [[ -z ${BENCH_APP_PORT:-} ]] || health_check
    # A real node has a default gateway; here the client stands for it.
    echo "witness: [$BENCH_WITNESS]"
    settings
    keep_connections
    [[ -z ${STARLING_SETTINGS:-} ]] || echo "$STARLING_SETTINGS"
  } >"$BENCH_FOLDER/starling.yaml"
}

start() { speaker; }

speaker() {
  mkdir -p "$BENCH_FOLDER/tmp"
  # What a JVM that is killed leaves in the temporary folder goes with the bench's own.
  export STARLING_JAVA_OPTS="-Djava.io.tmpdir=$BENCH_FOLDER/tmp -Djna.tmpdir=$BENCH_FOLDER/tmp"
  # Each round fails the same node, and waits for the failback before the next.
  export STARLING_FAILBACK_DAMPING=false
  exec "$(program)" speaker --config "$BENCH_FOLDER/starling.yaml" --log-format json
}

# The status page names the state, and tells of each member of the view once whether it is this one.
ready() {
  local page count=0 peers
  exec 3<>/dev/tcp/127.0.0.1/7473 || return 1
  printf 'GET /status HTTP/1.0\r\n\r\n' >&3
  page=$(cat <&3)
  exec 3>&-
  [[ $page == *'"name":"ACTIVE"'* ]] || return 1
  while [[ $page == *'"self":'* ]]; do
    page=${page#*'"self":'}
    count=$((count + 1))
  done
  read -ra peers <<<"$BENCH_PEERS"
  [[ $count == $((${#peers[@]} + 1)) ]]
}

warm() {
  local pid
  for pid in $(pids); do
    ! grep -qsx warm-up "/proc/$pid"/task/*/comm || return 1
  done
}
