#!/usr/bin/env bash
# Starling with every setting at its default.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling.sh
. "$(dirname "$0")/../starling.sh"

title() { echo 'Starling, defaults'; }

act "$@"
