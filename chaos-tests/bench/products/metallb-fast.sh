#!/usr/bin/env bash
# MetalLB with short timers for memberlist; chaos-tests/bench/README.md gives the reasons.
set -euo pipefail
# shellcheck source=chaos-tests/bench/metallb.sh
. "$(dirname "$0")/../metallb.sh"

title() { echo 'MetalLB, 10 ms'; }
traits() { echo sensitive; }

# The speaker reads a field that is missing as zero, so the second half repeats the defaults.
timers() {
  cat <<JSON
{
  "ProbeInterval": "10ms", "ProbeTimeout": "5ms", "GossipInterval": "10ms",
  "SuspicionMult": 3, "SuspicionMaxTimeoutMult": 1, "AwarenessMaxMultiplier": 1,
  "DisableTcpPings": true,

  "TCPTimeout": "10s", "IndirectChecks": 3, "RetransmitMult": 4, "PushPullInterval": "30s",
  "GossipNodes": 3, "GossipToTheDeadTime": "30s", "GossipVerifyIncoming": true,
  "GossipVerifyOutgoing": true, "EnableCompression": true, "HandoffQueueDepth": 1024,
  "UDPBufferSize": 1400, "QueueCheckInterval": "30s"
}
JSON
}

# The path of the file is fixed, so the speaker gets an /etc of its own.
start() {
  mkdir -p "$BENCH_FOLDER/etc/metallb/memberlist"
  timers >"$BENCH_FOLDER/etc/metallb/memberlist/config.json"
  # shellcheck disable=SC2016 # the inner shell expands it
  speaker unshare --mount sh -c 'mount --bind "$0" /etc && exec "$@"' "$BENCH_FOLDER/etc"
}

act "$@"
