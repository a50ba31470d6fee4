package dev.starling.speaker.loop;

import dev.starling.arpndp.responder.Radar;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Event;
import java.net.InetAddress;

/** Hands what the capture of one link hears to the loop, while its queue has room. */
record LinkRadar(String link, EventQueue queue) implements Radar {
  @Override
  public void foreignClaim(InetAddress ip, MacAddress claimant, boolean states) {
    queue.offer(new Event.ForeignClaim(new ServiceIp(ip), link, claimant.toString(), states));
  }

  @Override
  public void witnessHeard(InetAddress witness) {
    queue.offer(new Event.WitnessHeard());
  }
}
