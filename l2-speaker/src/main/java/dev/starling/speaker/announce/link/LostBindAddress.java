package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.responder.AnswerTable;
import dev.starling.arpndp.responder.Radar;
import dev.starling.arpndp.responder.Responder;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.time.Delays;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers ARP or NDP for the bind address during the grace after its loss. No heartbeat can leave
 * without it, and these replies get the host its stall grace. Any other address may have moved to
 * another host. The link thread updates it, and the capture thread answers.
 */
final class LostBindAddress {
  private volatile @Nullable Responder responder;
  private List<InetAddress> bind = List.of();

  void configure(InetAddress address) {
    bind = List.of(address);
  }

  /** Takes a change of the link, and returns whether {@link #answered} has changed. */
  boolean update(LinkInfo before, LinkInfo now, boolean router, long nowNanos) {
    List<InetAddress> former = answered();
    MacAddress mac = now.mac();
    if (mac == null || !now.usable() || now.addresses().containsAll(bind)) {
      responder = null;
    } else if (before.addresses().containsAll(bind)) {
      long untilNanos = nowNanos + Delays.ADDRESS_GRACE_NANOS;
      var fresh =
          new Responder(System::nanoTime, () -> untilNanos, Radar.DEAF, Responder.answerLimit());
      fresh.publish(AnswerTable.of(mac, bind, List.of()).withRouter(router).withOwned(bind));
      responder = fresh;
    }
    return !former.equals(answered());
  }

  List<InetAddress> answered() {
    return responder == null ? List.of() : bind;
  }

  /** Returns the length of the reply, or at most 0. */
  int respond(byte[] frame, int length, byte[] out) {
    Responder active = responder;
    return active == null ? 0 : active.respond(frame, length, out);
  }
}
