#!/usr/bin/env bash
# keepalived that advertises every 100 ms: ten times as often as by default.
set -euo pipefail
advert_int=0.1
advert_title='100 ms'
# The shortest interval that keepalived 2.2.7 accepts, and its default.
script_interval=1
# shellcheck source=chaos-tests/bench/keepalived.sh
. "$(dirname "$0")/../keepalived.sh"

act "$@"
