package dev.starling.speaker.announce.link;

import dev.starling.arpndp.responder.AnswerTable;
import dev.starling.arpndp.responder.Responder;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The answer table of one link: the IPs that the core has published and that the link is configured
 * for. Either set may change first.
 */
final class Answers {
  private final Responder responder;
  private AnswerTable blank = AnswerTable.EMPTY;
  private Set<ServiceIp> configured = Set.of();
  private SortedSet<ServiceIp> owned = Collections.emptySortedSet();
  private Map<InetAddress, MacAddress> proxied = Map.of();
  private boolean silent;
  private boolean router;

  Answers(Responder responder) {
    this.responder = responder;
  }

  Responder responder() {
    return responder;
  }

  /** These service IPs and witnesses are known from now on. */
  void configure(SortedSet<ServiceIp> ips, Collection<InetAddress> witnesses) {
    // Outside of the lock, for which the loop may wait: 20,000 IPs take a while.
    List<InetAddress> addresses = ips.stream().map(ServiceIp::address).toList();
    AnswerTable table = AnswerTable.of(MacAddress.ZERO, addresses, witnesses);
    synchronized (this) {
      blank = table.withMac(blank.mac());
      configured = ips;
      publish();
    }
  }

  /** Every answer names {@code mac} from now on. */
  synchronized void mac(MacAddress mac) {
    if (!mac.equals(blank.mac())) {
      blank = blank.withMac(mac);
      publish();
    }
  }

  synchronized void router(boolean forwards) {
    router = forwards;
    publish();
  }

  /** These are to be answered for, and no others. */
  synchronized void own(SortedSet<ServiceIp> ips) {
    owned = new TreeSet<>(ips);
    publish();
  }

  /** These are to be answered for in the name of other hosts, and no others. */
  synchronized void proxy(Map<ServiceIp, MacAddress> hosts) {
    proxied =
        hosts.entrySet().stream()
            .collect(Collectors.toMap(each -> each.getKey().address(), Map.Entry::getValue));
    publish();
  }

  /** Nothing is answered for any more, whatever comes. */
  synchronized void silence() {
    silent = true;
    publish();
  }

  private void publish() {
    List<InetAddress> addresses =
        silent
            ? List.of()
            : owned.stream().filter(configured::contains).map(ServiceIp::address).toList();
    responder.publish(
        blank.withRouter(router).withOwned(addresses).withProxied(silent ? Map.of() : proxied));
  }
}
