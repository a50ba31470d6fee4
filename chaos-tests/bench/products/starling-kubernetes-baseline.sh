#!/usr/bin/env bash
# The last release, run like starling-kubernetes.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling-kubernetes.sh
. "$(dirname "$0")/../starling-kubernetes.sh"
# shellcheck source=chaos-tests/bench/baseline.sh
. "$(dirname "$0")/../baseline.sh"

act "$@"
