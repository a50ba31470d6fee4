package dev.starling.core.step.hosts;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Orders the probes of all {@link WatchedHost}s, and hands each its results.
 *
 * <p>When n1's speaker falls silent, its host may serve on, or may have lost power. The probes of
 * its kernel tell which. Each reader keeps its own pace and threshold, because the price of a wrong
 * answer differs:
 *
 * <ul>
 *   <li>{@code StallGrace} and {@code RestartGrace} let an IP move within the failure timeout.
 *   <li>{@code EarlyClaims} lets an IP move within a short timeout, and gives it back if need be.
 *   <li>{@code HostSilence} has connections reset, and waits 2 s.
 *   <li>{@code PrimaryHostProbe} lets a standby be promoted, and waits {@code takeoverDelay}.
 * </ul>
 */
public final class HostEvidence {
  private final List<Reader> readers = new ArrayList<>();
  private long lastId;

  /** The hosts that one part watches. */
  public final class Reader {
    private Map<WatchedHost, Long> ids = Map.of();

    private Reader() {}

    /**
     * Has exactly these hosts probed from now on. A host that is left out has ended, and must not
     * be followed again.
     */
    public void follow(Collection<WatchedHost> hosts, Consumer<Effect> out) {
      if (hosts.size() == ids.size() && ids.keySet().containsAll(hosts)) {
        return;
      }
      Map<WatchedHost, Long> next = new LinkedHashMap<>();
      hosts.forEach(host -> next.put(host, ids.containsKey(host) ? ids.get(host) : ++lastId));
      ids = next;
      out.accept(new Effect.ProbeHosts(orders()));
    }
  }

  /** Returns a new reader. A part calls this once. */
  public Reader newReader() {
    var reader = new Reader();
    readers.add(reader);
    return reader;
  }

  private List<ProbeOrder> orders() {
    List<ProbeOrder> orders = new ArrayList<>();
    for (Reader reader : readers) {
      reader.ids.forEach((host, id) -> orders.add(new ProbeOrder(id, host.target, host.pace)));
    }
    return orders;
  }

  /** Records results, before the parts that wait for them get the event. */
  public void observed(Event.HostsProbed event) {
    for (Reader reader : readers) {
      reader.ids.forEach((host, id) -> host.observed(event.tallies().get(id)));
    }
  }
}
