#!/usr/bin/env bash
# The last release, run like starling-package, to compare a change with it.
set -euo pipefail
# shellcheck source=chaos-tests/bench/starling.sh
. "$(dirname "$0")/../starling.sh"
keep_ips_in_restarts

commit=$("$(dirname "$0")/../../../bin/lib/baseline" --commit)

# This build has a start-up cache, so the baseline gets one too.
needs() {
  local folder
  folder=$("$BENCH_HOME/bin/lib/baseline")
  [[ -s $folder/starling.aot ]] || "$BENCH_HOME/bin/lib/train-aot" "$folder"
}
program() { echo "${XDG_CACHE_HOME:-$HOME/.cache}/starling/baseline-$commit/bin/starling"; }
version() { echo "Starling $commit"; }
title() { version; }
traits() { echo holds optional; }

act "$@"
