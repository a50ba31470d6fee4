#!/usr/bin/env bash
# Starling with the settings of its manifests. It reads the same pool and Service as MetalLB does.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling-kubernetes.sh
. "$(dirname "$0")/../starling-kubernetes.sh"

act "$@"
