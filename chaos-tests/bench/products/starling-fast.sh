#!/usr/bin/env bash
# Starling as its package runs it, and with short timers.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts
use_the_readmes_service

title() { echo 'Starling, 4 ms'; }
traits() { echo holds sensitive; }
settings() { short_timers; }

act "$@"
