package dev.starling.core.absence;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.step.StepEffects;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The one table of the IPs for which this speaker answers ARP and NDP in an absent owner's name,
 * with that owner's MAC address on each link.
 *
 * <p>While n1's speaker stalls or restarts, n1's host serves on, but nothing there answers for its
 * IPs. So a peer does, as its <i>proxy</i>. Each kind of absence decides its own answers, and this
 * part publishes them together, because a link has only one such table.
 */
public final class ProxyTable implements ElectionPart {
  /** Why the owner does not answer itself. If two causes name one IP, the later one counts. */
  public enum Cause {
    STALL,
    /** Its restarted speaker has settled, and has yet to claim. */
    HAND_BACK,
    RESTART
  }

  private final Map<Cause, Map<String, Map<ServiceIp, MacAddress>>> byCause =
      new EnumMap<>(Cause.class);
  private SortedMap<String, Map<ServiceIp, MacAddress>> published = Collections.emptySortedMap();
  private boolean stale;

  /** Replaces the answers of one cause, by link. The caller must not change the maps afterwards. */
  public void set(Cause cause, Map<String, Map<ServiceIp, MacAddress>> answers) {
    stale |= !answers.equals(byCause.put(cause, answers));
  }

  /** Returns the answers that the links have, by link. */
  public Map<String, Map<ServiceIp, MacAddress>> published() {
    return published;
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    if (!stale) {
      return;
    }
    stale = false;
    SortedMap<String, Map<ServiceIp, MacAddress>> next = new TreeMap<>();
    for (var answers : byCause.values()) {
      answers.forEach((link, ips) -> next.computeIfAbsent(link, _ -> new TreeMap<>()).putAll(ips));
    }
    if (!next.equals(published)) {
      published = next;
      out.frame(new Effect.PublishProxies(next));
    }
  }
}
