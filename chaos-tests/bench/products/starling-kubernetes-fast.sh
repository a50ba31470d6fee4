#!/usr/bin/env bash
# Short timers with the README's service: a claim waits for its forwarding rule and its address.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts

title() { echo 'Starling, 4 ms, with address and drain'; }
traits() { echo holds optional sensitive; }
settings() { short_timers; }
service_ips_on_loopback() { :; }
keep_connections() { echo 'connections: {drain: 5m}'; }

act "$@"
