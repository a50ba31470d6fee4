#!/usr/bin/env bash
# Starling as its package runs it: a restart or a crash of the speaker moves no IP.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts
use_the_readmes_service

act "$@"
