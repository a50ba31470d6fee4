#!/usr/bin/env bash
# The last release, run like starling-package, to compare a change with it.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts
use_the_readmes_service
# shellcheck source=chaos-tests/bench/baseline.sh
. "$(dirname "$0")/../baseline.sh"

act "$@"
