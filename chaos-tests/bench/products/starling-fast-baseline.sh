#!/usr/bin/env bash
# The last release, run like starling-fast.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts
# shellcheck source=chaos-tests/bench/baseline.sh
. "$(dirname "$0")/../baseline.sh"

traits() { echo holds optional sensitive; }
settings() { short_timers; }

act "$@"
