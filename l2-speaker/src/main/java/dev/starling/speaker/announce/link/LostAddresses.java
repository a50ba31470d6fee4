package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.responder.AnswerTable;
import dev.starling.arpndp.responder.Radar;
import dev.starling.arpndp.responder.Responder;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.time.Delays;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers unicast ARP and NDP for a link's own addresses during the grace after their loss. No
 * heartbeat can leave without the address, and these replies get the host its stall grace. The link
 * thread updates it, and the capture thread answers.
 */
final class LostAddresses {
  private volatile @Nullable Responder responder;
  private volatile long untilNanos;
  private List<InetAddress> lost = List.of();

  /** Takes a change of the link, and returns whether {@link #all} has changed. */
  boolean update(
      LinkInfo before, LinkInfo now, Set<ServiceIp> serviceIps, boolean router, long nowNanos) {
    List<InetAddress> former = lost;
    MacAddress mac = now.mac();
    boolean running = !former.isEmpty() && untilNanos - nowNanos > 0;
    List<InetAddress> next =
        Stream.concat(former.stream().filter(_ -> running), before.addresses().stream())
            .filter(
                it ->
                    now.usable()
                        && !now.addresses().contains(it)
                        && !serviceIps.contains(new ServiceIp(it)))
            .distinct()
            .toList();
    if (mac == null || next.isEmpty()) {
      responder = null;
    } else {
      var fresh =
          new Responder(System::nanoTime, () -> untilNanos, Radar.DEAF, Responder.answerLimit());
      fresh.publish(AnswerTable.of(mac, next, List.of()).withRouter(router).withOwned(next));
      responder = fresh;
    }
    if (!running) {
      untilNanos = nowNanos + Delays.ADDRESS_GRACE_NANOS;
    }
    lost = next;
    return !next.equals(former);
  }

  List<InetAddress> all() {
    return lost;
  }

  /** Returns the length of the reply, or at most 0. A broadcast may be for the next user. */
  int respond(byte[] frame, int length, byte[] out) {
    Responder active = responder;
    return active == null || (frame[0] & 1) != 0 ? 0 : active.respond(frame, length, out);
  }
}
