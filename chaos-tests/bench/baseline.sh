# shellcheck shell=bash
# Sourced after starling.sh: the last release takes the place of this build.
commit=$("$(dirname "$0")/../../../bin/lib/baseline" --commit)

# This build has start-up caches, so the baseline gets those of its own training.
is_built() {
  local folder
  folder=$("$BENCH_HOME/bin/lib/baseline")
  has_caches "$folder" || train "$folder"
  # The training may give up without an error, and the ratios would then flatter this build.
  has_caches "$folder"
}
has_caches() { [[ -s $1/starling.aot && -s $1/starling-kubernetes.aot ]]; } # FOLDER

# Only a source tree gets the cache for Kubernetes, so the release's scripts run in an imitation of
# one. Their stand-in API server takes its libraries from this build.
train() ( # FOLDER
  tree=$(mktemp -d)
  trap 'rm -rf "$tree"' EXIT
  git -C "$BENCH_HOME" archive "$commit" bin | tar -x -C "$tree"
  mkdir -p "$tree/l2-speaker/target"
  ln -s "$1" "$tree/l2-speaker/target/starling"
  ln -s "$BENCH_HOME/l2-speaker/target/training" "$tree/l2-speaker/target"
  "$tree/bin/lib/train-aot"
)
program() { echo "${XDG_CACHE_HOME:-$HOME/.cache}/starling/baseline-$commit/bin/starling"; }
version() { echo "Starling $commit"; }
title() { version; }
traits() { echo holds optional; }
