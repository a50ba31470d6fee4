#!/usr/bin/env bash
# MetalLB with everything at its default.
set -euo pipefail
# shellcheck source=chaos-tests/bench/metallb.sh
. "$(dirname "$0")/../metallb.sh"

title() { echo MetalLB; }
traits() { echo slow; }

act "$@"
