package dev.starling.speaker.announce.link;

import dev.starling.arpndp.responder.Radar;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.loop.EventQueue;
import java.net.InetAddress;
import java.util.function.LongSupplier;

/**
 * Passes two kinds of captured frames to the core: another host's claims of a service IP, and
 * replies to this node's probes. A busy queue drops these events.
 *
 * @param ageNanos returns how long the current frame has waited in the capture
 */
record LinkRadar(String link, EventQueue queue, LongSupplier ageNanos) implements Radar {
  @Override
  public void foreignClaim(InetAddress ip, MacAddress claimant, boolean states) {
    offer(new Event.ForeignClaim(new ServiceIp(ip), link, claimant.toString(), states));
  }

  @Override
  public void witnessHeard(InetAddress witness) {
    offer(new Event.WitnessHeard(link));
  }

  @Override
  public void probeAnswered(InetAddress neighbour, MacAddress mac) {
    offer(new Event.ProbeAnswered(link, new ServiceIp(neighbour), mac));
  }

  private void offer(Event event) {
    queue.offer(event, ageNanos.getAsLong());
  }
}
