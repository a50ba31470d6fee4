package dev.starling.sim;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Timers;

/** BGP sessions in short. */
public final class Neighbors {
  private Neighbors() {}

  /** Returns a session with the default of every optional value. */
  public static Neighbor plain(String name, ServiceIp ip, long remoteAs, long localAs) {
    return new Neighbor(
        name,
        new PeerAddress.Ip(ip),
        Neighbor.PORT,
        new RemoteAs.Fixed(remoteAs),
        localAs,
        null,
        Timers.DEFAULT,
        null,
        false,
        false,
        false,
        null);
  }
}
