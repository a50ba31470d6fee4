#!/usr/bin/env bash
# Starling as its package runs it, and with the host probe.
set -euo pipefail
# shellcheck source=bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts

title() { echo 'Starling, host probe'; }
settings() { echo 'detection: {hostProbe: true}'; }

act "$@"
