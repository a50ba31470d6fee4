package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.link.SolicitedNodeGroups;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.loop.GuardedExecutor;
import java.net.Inet6Address;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins solicited-node multicast groups on its own thread, because thousands of joins take seconds.
 * It retries a failed join every second and logs it once.
 */
public final class MulticastGroups implements Ports.GroupKeeper, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MulticastGroups.class);
  private static final long RETRY_MILLIS = 1_000;

  private final Map<String, Kept> links = new TreeMap<>();
  private final GuardedExecutor thread;
  private boolean retryScheduled;

  /** The groups of one link. */
  private static final class Kept {
    private final SolicitedNodeGroups groups = new SolicitedNodeGroups();
    private LinkInfo link;
    private List<Inet6Address> ips = List.of();
    private @Nullable String fault;
    private boolean missing;

    private Kept(LinkInfo link) {
      this.link = link;
    }
  }

  public MulticastGroups(Consumer<Throwable> broken) {
    thread = new GuardedExecutor("groups", broken);
  }

  @Override
  public void keep(LinkInfo link, SortedSet<ServiceIp> ips, boolean rejoin) {
    thread.execute(() -> update(link, ips, rejoin));
  }

  private void update(LinkInfo link, SortedSet<ServiceIp> ips, boolean rejoin) {
    if (!link.present()) {
      Kept gone = links.remove(link.name());
      if (gone != null) {
        gone.groups.close();
      }
      return;
    }
    Kept kept = links.computeIfAbsent(link.name(), _ -> new Kept(link));
    kept.link = link;
    kept.ips =
        ips.stream()
            .map(ServiceIp::address)
            .filter(Inet6Address.class::isInstance)
            .map(Inet6Address.class::cast)
            .toList();
    if (rejoin) {
      kept.groups.close();
    }
    join(kept);
  }

  private void retry() {
    retryScheduled = false;
    links.values().stream().filter(kept -> kept.missing).forEach(this::join);
  }

  private void join(Kept kept) {
    // A link that cannot be opened is updated when it changes.
    if (!kept.link.canBeOpened()) {
      return;
    }
    SolicitedNodeGroups.Result result = kept.groups.update(kept.link, kept.ips);
    kept.missing = result.missing() > 0;
    if (kept.missing && !retryScheduled) {
      retryScheduled = true;
      thread.schedule(this::retry, RETRY_MILLIS);
    }
    if (kept.missing && kept.fault == null) {
      kept.fault = String.valueOf(result.fault());
      LOG.warn(
          "{}: {} of {} multicast groups cannot be joined, trying on: {}",
          kept.link.name(),
          result.missing(),
          result.missing() + result.joined(),
          kept.fault);
    } else if (!kept.missing && kept.fault != null) {
      kept.fault = null;
      LOG.info("{}: all {} multicast groups are joined", kept.link.name(), result.joined());
    }
  }

  @Override
  public void close() {
    thread.close();
    // The kernel ends the memberships with the process.
  }
}
