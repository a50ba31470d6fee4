package dev.starling.core;

import dev.starling.election.Subnet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of one of this node's links at one moment.
 *
 * @param usable whether the speaker can announce and answer on the link: it is up, has carrier, and
 *     its frames are being captured
 * @param mac the link's MAC address, or null if it has none
 * @param index the kernel's interface index; a new index means a new interface
 * @param witness whether the link has a witness to probe
 * @param flaps how often the carrier has changed, which reveals a flap between two readings
 * @param general whether the link serves the services that name none: {@link ServicePlan#ANY_LINK}
 * @param subnets the subnets of the node's addresses on the link
 */
public record LinkState(
    String name,
    boolean present,
    boolean up,
    boolean carrier,
    boolean usable,
    @Nullable String mac,
    int index,
    boolean witness,
    int flaps,
    boolean general,
    List<Subnet> subnets) {
  /** Copies the list. */
  public LinkState {
    subnets = List.copyOf(subnets);
  }

  /** Whether the node has an address on the link, apart from link-local ones. */
  public boolean addressed() {
    for (Subnet subnet : subnets) {
      if (!subnet.first().address().isLinkLocalAddress()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the link may have been reconnected since {@code before}, and needs new announcements.
   */
  public boolean isOtherWireThan(LinkState before) {
    return index != before.index || flaps != before.flaps || !Objects.equals(mac, before.mac);
  }

  /**
   * Whether the link is unchanged since {@code before}, apart from what only the election reads:
   * its witness, its subnets and {@link #general}.
   */
  public boolean isNoNewsAfter(@Nullable LinkState before) {
    if (before == null || !present) {
      return equals(before);
    }
    return before.present
        && up == before.up
        && carrier == before.carrier
        && usable == before.usable
        && !isOtherWireThan(before);
  }

  /** Returns the log's word for the change since {@code before}. */
  public String changeFrom(@Nullable LinkState before) {
    if (!present) {
      return "gone";
    }
    if (before == null || !before.present) {
      return "new";
    }
    if (index != before.index) {
      return "replaced";
    }
    if (!Objects.equals(mac, before.mac)) {
      return "mac-changed";
    }
    if (up != before.up) {
      return up ? "up" : "down";
    }
    if (carrier != before.carrier) {
      return carrier ? "carrier" : "no-carrier";
    }
    if (flaps != before.flaps) {
      return "flapped";
    }
    return usable ? "usable" : "unusable";
  }
}
