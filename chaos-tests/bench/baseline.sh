# shellcheck shell=bash
# Sourced after starling.sh: the last release takes the place of this build.
commit=$("$(dirname "$0")/../../../bin/lib/baseline" --commit)

# This build has a start-up cache, so the baseline gets one too.
is_built() {
  local folder
  folder=$("$BENCH_HOME/bin/lib/baseline")
  [[ -s $folder/starling.aot ]] || "$BENCH_HOME/bin/lib/train-aot" "$folder"
  # The training may give up without an error, and the ratios would then flatter this build.
  [[ -s $folder/starling.aot ]]
}
program() { echo "${XDG_CACHE_HOME:-$HOME/.cache}/starling/baseline-$commit/bin/starling"; }
version() { echo "Starling $commit"; }
title() { version; }
traits() { echo holds optional; }
