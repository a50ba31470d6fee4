package dev.starling.core.ownership;

import dev.starling.core.step.Part;
import dev.starling.election.ServiceIp;
import java.util.Set;

/**
 * A part that knows of traffic which still arrives at this node after it has lost an IP.
 *
 * <p>Suppose that n1 drains, and n2 becomes the owner. If the network does not follow an
 * announcement, but has to be told by other means, it sends the clients to n1 for some seconds
 * more. So n1 keeps the IP's address on its host, and its drain does not end. Otherwise n1 would
 * drop those clients' packets.
 */
public interface TrafficKeeper extends Part {
  /** Records an election, and returns the lost IPs whose traffic may still arrive here. */
  Set<ServiceIp> elected(Assignment assignment, ElectionInputs inputs, long nowNanos);

  /** Whether a drain is unfinished, because such traffic may still arrive. */
  boolean delaysDrain(long nowNanos);
}
