package dev.starling.core;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.wire.ExtensionFields;
import dev.starling.core.step.wire.Protocol;
import dev.starling.core.step.wire.ProtocolBits;
import dev.starling.membership.MemberId;
import dev.starling.membership.ViewId;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A message between speakers, on top of the membership.
 *
 * <p>{@code step.wire.PeerMessageCodec} has its bytes.
 */
public sealed interface PeerMessage {
  /** The most links in a description, and the most MAC addresses. */
  int LINKS_MAX = 64;

  /** The most prefixes in {@link Description#lastResortFor}. */
  int SUBNETS_MAX = 64;

  /** The most bytes in a link's name: IFNAMSIZ without the final zero. */
  int LINK_NAME_MAX = 15;

  /**
   * The sender's description number {@code sequence}, sent in {@code view}.
   *
   * @param established whether the group has finished forming
   * @param macs the MAC addresses that the sender's claims come from
   * @param protocol what the sender says about the protocol that it speaks
   */
  record Described(
      long sequence,
      ViewId view,
      Description description,
      boolean established,
      SortedSet<MacAddress> macs,
      ProtocolBits protocol)
      implements PeerMessage {
    /** Copies the set. */
    public Described {
      macs = Collections.unmodifiableSortedSet(new TreeSet<>(macs));
    }

    /**
     * Returns a message of this release. The protocol takes one of the {@link #LINKS_MAX} places
     * for MAC addresses, so the highest addresses of a longer list are left out.
     */
    public static Described ofThisRelease(
        long sequence,
        ViewId view,
        Description description,
        boolean established,
        SortedSet<MacAddress> macs) {
      SortedSet<MacAddress> fitting = new TreeSet<>(macs);
      while (fitting.size() >= LINKS_MAX) {
        fitting.removeLast();
      }
      return new Described(
          sequence, view, description, established, fitting, Protocol.CURRENT.bits());
    }
  }

  /**
   * A description with further fields. A receiver skips the types that it does not know, and a
   * relay passes them on.
   *
   * @param fields the values by type, from 0 to 255
   */
  record Extended(Described described, SortedMap<Integer, List<Byte>> fields)
      implements PeerMessage {
    /** Copies the fields, and checks their limits. */
    public Extended {
      fields = ExtensionFields.checkedCopy(fields);
    }
  }

  /** Acknowledges the receiver's description {@code sequence}: the sender now elects by it. */
  record Applied(long sequence) implements PeerMessage {}

  /** A message that changes no description. Only members with {@code EARLY_CLAIMS} get one. */
  sealed interface OfEarlyClaim extends PeerMessage {
    /** Returns the number of the question, which grows with each of its sender's questions. */
    long number();

    /** Returns the member whose host is in doubt. */
    MemberId owner();
  }

  /** Asks whether the receiver finds the host of {@code owner} silent too. */
  record SilenceQuestion(long number, MemberId owner) implements OfEarlyClaim {}

  /** The positive answer to a {@link SilenceQuestion}. There is no negative one. */
  record SilenceConfirmed(long number, MemberId owner) implements OfEarlyClaim {}

  /**
   * A message from {@code origin} to {@code destination} through a third member.
   *
   * @param message never another {@code Relayed}: a message takes at most two hops
   */
  record Relayed(MemberId origin, MemberId destination, PeerMessage message)
      implements PeerMessage {}

  /** Whether the message cannot contain a description. */
  static boolean isBrief(@Nullable PeerMessage message) {
    return message instanceof Applied || message instanceof OfEarlyClaim;
  }

  /**
   * Whether a description may have this link name. Terminals show it, so control characters are not
   * allowed.
   */
  static boolean isLinkName(String name) {
    int length = name.getBytes(StandardCharsets.UTF_8).length;
    return length > 0
        && length <= LINK_NAME_MAX
        && name.codePoints().noneMatch(Character::isISOControl);
  }
}
