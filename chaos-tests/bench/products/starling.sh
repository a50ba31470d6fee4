#!/usr/bin/env bash
# Starling with every setting at its default.
set -euo pipefail
. "$(dirname "$0")/../starling.sh"

title() { echo 'Starling, defaults'; }

act "$@"
