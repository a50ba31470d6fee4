# shellcheck shell=bash disable=SC2154
# Sourced by the keepalived files, which set advert_int, advert_title and script_interval:
# keepalived 2.2 as Debian packages it.
# shellcheck source=chaos-tests/bench/product.sh
. "$(dirname "$0")/../product.sh"

needs() {
  command -v keepalived >/dev/null && return 0
  command -v apt-get >/dev/null || {
    echo "keepalived is not installed, and there is no apt to get it with" >&2
    return 1
  }
  {
    apt-get update || true
    # The package's own service starts nothing without a file in /etc/keepalived.
    DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends keepalived
  } >&2 </dev/null
}

version() { keepalived --version 2>&1 | sed -n '1s/^Keepalived v\([0-9.]*\).*/keepalived \1/p'; }

title() { echo "keepalived, $advert_title"; }

# The same test as Starling's tcp check. Without a weight, one failure makes the master resign at
# once, which is keepalived's fastest reaction to a script.
health_check() {
  echo "vrrp_script app {"
  echo "  script \"/bin/bash -c 'exec 3<>/dev/tcp/127.0.0.1/$BENCH_APP_PORT'\""
  echo "  interval $script_interval"
  echo "  user root"
  echo "}"
}

# Everything that is not written here is at its default; so are the gratuitous ARPs (5 at once and 5
# more after 5 s) and preemption. The priorities are near the top, where the skew that a backup waits
# in addition is small (36/256 of an interval for the first of them), and as far apart as five
# nodes allow, so that no two backups come forward together.
prepare() {
  local ip
  no_service_ips
  {
    echo "global_defs {"
    echo "  router_id $BENCH_NODE"
    echo "  vrrp_version 3"
    echo "}"
    [[ -z ${BENCH_APP_PORT:-} ]] || health_check
    echo "vrrp_instance web {"
    echo "  interface $BENCH_CARD"
    echo "  virtual_router_id 77"
    echo "  priority $((250 - 30 * (BENCH_RANK - 1)))"
    echo "  advert_int $advert_int"
    [[ -z ${BENCH_APP_PORT:-} ]] || printf '  track_script {\n    app\n  }\n'
    echo "  virtual_ipaddress {"
    for ip in $BENCH_SERVICE_IPS; do echo "    $(host_prefix "$ip") dev $BENCH_CARD"; done
    echo "  }"
    echo "}"
  } >"$BENCH_FOLDER/keepalived.conf"
}

# Debian's unit runs it so too, but for the places of the files.
start() {
  exec keepalived --dont-fork --log-console --use-file "$BENCH_FOLDER/keepalived.conf" \
    --pid "$BENCH_FOLDER/pid" --vrrp_pid "$BENCH_FOLDER/vrrp.pid" \
    --checkers_pid "$BENCH_FOLDER/checkers.pid"
}
