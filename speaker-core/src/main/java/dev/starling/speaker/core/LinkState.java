package dev.starling.speaker.core;

import dev.starling.election.Subnet;
import java.util.List;
import java.util.Objects;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/**
 * A link of this node at one moment.
 *
 * @param usable whether service IPs can be announced and answered for here: it is up, has carrier,
 *     and its frames are being captured
 * @param mac its address, or null where it has none
 * @param index the kernel's number; another number is another interface
 * @param witness whether there is somebody on it to ask whether it works
 * @param flaps how often its carrier came or went: tells a change shorter than a look
 * @param general whether it is meant where a service names no link: {@link ServicePlan#ANY_LINK}
 * @param subnets those in which the node has an address on it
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

  /** Whether the node has an address on it, apart from link-local ones. */
  public boolean addressed() {
    for (Subnet subnet : subnets) {
      if (!subnet.first().address().isLinkLocalAddress()) {
        return true;
      }
    }
    return false;
  }

  /** Whether it may lead elsewhere than {@code before} did: the segment has to be told again. */
  @Internal
  public boolean isOtherWireThan(LinkState before) {
    return index != before.index || flaps != before.flaps || !Objects.equals(mac, before.mac);
  }

  /**
   * Whether it is there as {@code before}, but for what only elections look at: whether it has a
   * witness or an address, and what it is meant for.
   */
  @Internal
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

  /** What is different from {@code before}, in the words of the log. */
  @Internal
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
