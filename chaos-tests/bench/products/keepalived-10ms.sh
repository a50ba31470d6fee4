#!/usr/bin/env bash
# keepalived that advertises every 10 ms: the shortest interval of VRRPv3.
set -euo pipefail
advert_int=0.01
advert_title='10 ms'
# The shortest interval that keepalived 2.2.7 accepts, and its default.
script_interval=1
# shellcheck source=chaos-tests/bench/keepalived.sh
. "$(dirname "$0")/../keepalived.sh"

act "$@"
