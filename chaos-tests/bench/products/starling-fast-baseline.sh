#!/usr/bin/env bash
# The last release, with the short timers that it recommends.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts
use_the_readmes_service
# shellcheck source=chaos-tests/bench/baseline.sh
. "$(dirname "$0")/../baseline.sh"

traits() { echo holds optional sensitive; }
settings() { echo 'detection: {interval: 5ms, timeout: 17ms}'; }

act "$@"
