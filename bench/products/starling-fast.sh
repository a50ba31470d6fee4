#!/usr/bin/env bash
# Starling as its package runs it, and with the fast timeout.
set -euo pipefail
# shellcheck source=bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts

title() { echo 'Starling, 90 ms'; }
settings() { echo 'detection: {interval: 25ms, timeout: 90ms}'; }

act "$@"
