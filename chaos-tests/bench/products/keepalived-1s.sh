#!/usr/bin/env bash
# keepalived that advertises every second: the default.
set -euo pipefail
advert_int=1
advert_title='1 s (its default)'
# A usual interval, as in several sample files of keepalived.
script_interval=2
# shellcheck source=chaos-tests/bench/keepalived.sh
. "$(dirname "$0")/../keepalived.sh"

traits() { echo slow; }

act "$@"
