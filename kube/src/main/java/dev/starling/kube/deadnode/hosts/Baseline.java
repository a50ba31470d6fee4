package dev.starling.kube.deadnode.hosts;

import dev.starling.kube.deadnode.hosts.HostProbeResult.Way;
import org.jspecify.annotations.Nullable;

/**
 * The way in which a host has answered its probes while it was known to be alive.
 *
 * <p>Suppose that n3's speaker freezes, and n3's firewall drops the probes. That looks like a power
 * cut, but n3's Pods serve. So n3 is also probed while its speaker is heard, and later only silence
 * on the way that has answered counts.
 */
public final class Baseline {
  /** The misses that show a host to ignore probes. A single miss may mean that it has just died. */
  private static final int MISSES_MAX = 2;

  private @Nullable Way way;
  private int misses;

  /** Takes a result from a host whose speaker is heard, or any result with an answer. */
  public void learn(HostProbeResult result) {
    misses = result.answered() == null ? Math.min(misses + 1, MISSES_MAX) : 0;
    way = misses == 1 ? way : result.answered();
  }

  /** The host has another address, which may answer in another way. */
  public void forgetWay() {
    way = null;
  }

  /** The host has a new speaker, and may have a new firewall. */
  public void forgetMisses() {
    misses = 0;
  }

  /** Returns null if the host has not answered yet, or ignores the probes. */
  public @Nullable Way way() {
    return way;
  }

  /** Returns how many probes in a row the living host has missed, up to two. */
  public int misses() {
    return misses;
  }

  public boolean ignoresProbes() {
    return misses == MISSES_MAX;
  }

  /** Whether a result without an answer has tried the way that used to get one. */
  public boolean showsSilence(HostProbeResult result) {
    return way != null && result.tried().contains(way);
  }
}
