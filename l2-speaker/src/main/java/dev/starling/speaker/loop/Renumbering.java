package dev.starling.speaker.loop;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.kube.model.Peer;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a speaker whose node has got another address. The others look for it where the cluster says,
 * and the kubelet tells a container its node's address only when it starts it.
 *
 * <p>It takes the cluster's word, which is the kubelet's: before that a restart would bring the old
 * address again. So an address that is merely away, for however long, ends nothing.
 */
final class Renumbering {
  private static final Logger LOG = LoggerFactory.getLogger(Renumbering.class);

  private final String node;
  private final ServiceIp bind;
  private final Predicate<InetAddress> isHere;
  private final Runnable end;
  private boolean agreedOnce;
  private boolean ended;

  /**
   * One that has heard nothing of the cluster.
   *
   * @param isHere whether a link of this node has an address now
   * @param end is called once at most; must only hand over
   */
  Renumbering(String node, InetAddress bind, Predicate<InetAddress> isHere, Runnable end) {
    this.node = node;
    this.bind = new ServiceIp(bind);
    this.isHere = isHere;
    this.end = end;
  }

  /** Takes where the cluster says that the speakers are, this one among them. */
  void look(List<Peer> speakers) {
    for (Peer speaker : speakers) {
      ServiceIp told = speaker.host(bind.isIpv6());
      if (!ended && told != null && speaker.node().equals(node)) {
        compare(told);
      }
    }
  }

  private void compare(ServiceIp told) {
    if (told.equals(bind)) {
      agreedOnce = true;
    } else if (isSuccessor(told)) {
      ended = true;
      LOG.warn(
          "node {} has another address, {} in place of {}: the speaker ends, to be started with it",
          node,
          told.text(),
          bind.text());
      end.run();
    }
  }

  /** What is known at a start may be older than {@code bind}: that would end each life anew. */
  private boolean isSuccessor(ServiceIp told) {
    return isHere.test(told.address()) && (agreedOnce || !isHere.test(bind.address()));
  }
}
