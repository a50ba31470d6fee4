package dev.starling.speaker.connections.kernel;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.speaker.hostprobe.ProbingCard;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A link on which clients' packets may arrive, with the host's own addresses. */
public record ClientLink(int index, @Nullable MacAddress mac, List<LinkAddress> addresses) {
  ProbingCard forProbes() {
    return new ProbingCard(index, mac, addresses.stream().map(it -> it.ip().address()).toList());
  }
}
