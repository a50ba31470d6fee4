#!/usr/bin/env bash
# Starling with the settings of its manifests, and with short timers.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling-kubernetes.sh
. "$(dirname "$0")/../starling-kubernetes.sh"

title() { echo 'Starling on Kubernetes, 4 ms'; }
traits() { echo holds sensitive; }
settings() { short_timers; }

act "$@"
