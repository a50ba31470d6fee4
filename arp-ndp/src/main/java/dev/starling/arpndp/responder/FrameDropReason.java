package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.Malformed;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Why a frame got no answer: the speaker's state, or the frame's content. */
public enum FrameDropReason {
  /** The permit has run out: others may have taken over. */
  NO_PERMIT,
  /** The target is a service IP that this speaker does not own on this link. */
  NOT_OWNED,
  /** The target is not a service IP. */
  NOT_OURS,
  /** Requests exceed {@link Responder#answerLimit}. */
  RATE_LIMITED,
  /** The sender has this link's MAC address, as when a loop reflects a frame. */
  OWN_FRAME,
  /** Another host claims a service IP, which is reported to the {@link Radar}. */
  FOREIGN_CLAIM,

  /** A reply or an advertisement, which asks for nothing. */
  NOT_A_QUESTION,
  /** Neither ARP nor a neighbour solicitation or advertisement. */
  OTHER_PROTOCOL,
  /** The frame is for another host's MAC address; switches flood unknown unicast. */
  OTHER_HOST,
  /** An IPv6 destination that is neither the target nor its solicited-node group. */
  WRONG_DESTINATION,
  /** The sender's MAC address is zero, multicast or broadcast. */
  BAD_SENDER_MAC,
  /** The sender's IP is multicast, broadcast, loopback, or in 0.0.0.0/8 (except in a probe). */
  BAD_SENDER_IP,
  /** The target's IP is multicast, broadcast, loopback, or in 0.0.0.0/8. */
  BAD_TARGET_IP,
  /** See {@link Malformed#TOO_SHORT}. */
  TOO_SHORT,
  /** See {@link Malformed#VLAN_TAGGED}. */
  VLAN_TAGGED,
  /** See {@link Malformed#WRONG_ETHER_TYPE}. */
  WRONG_ETHER_TYPE,
  /** See {@link Malformed#WRONG_HARDWARE_TYPE}. */
  WRONG_HARDWARE_TYPE,
  /** See {@link Malformed#WRONG_PROTOCOL_TYPE}. */
  WRONG_PROTOCOL_TYPE,
  /** See {@link Malformed#UNKNOWN_OPERATION}. */
  UNKNOWN_OPERATION,
  /** See {@link Malformed#NOT_IPV6}. */
  NOT_IPV6,
  /** See {@link Malformed#FRAGMENT}. */
  FRAGMENT,
  /** See {@link Malformed#NOT_ICMPV6}. */
  NOT_ICMPV6,
  /** See {@link Malformed#WRONG_ICMPV6_TYPE}. */
  WRONG_ICMPV6_TYPE,
  /** See {@link Malformed#HOP_LIMIT_NOT_255}. */
  HOP_LIMIT_NOT_255,
  /** See {@link Malformed#CODE_NOT_ZERO}. */
  CODE_NOT_ZERO,
  /** See {@link Malformed#ICMPV6_TOO_SHORT}. */
  ICMPV6_TOO_SHORT,
  /** See {@link Malformed#BAD_CHECKSUM}. */
  BAD_CHECKSUM,
  /** See {@link Malformed#MULTICAST_TARGET}. */
  MULTICAST_TARGET,
  /** See {@link Malformed#MULTICAST_SOURCE}. */
  MULTICAST_SOURCE,
  /** See {@link Malformed#BAD_OPTION}. */
  BAD_OPTION,
  /** See {@link Malformed#PROBE_NOT_TO_GROUP}. */
  PROBE_NOT_TO_GROUP,
  /** See {@link Malformed#PROBE_WITH_LINK_LAYER_ADDRESS}. */
  PROBE_WITH_LINK_LAYER_ADDRESS,
  /** See {@link Malformed#SOLICITED_TO_GROUP}. */
  SOLICITED_TO_GROUP;

  private static final List<FrameDropReason> ALL = List.of(values());
  private static final Map<Malformed, FrameDropReason> BY_FAULT = byFault();

  private static Map<Malformed, FrameDropReason> byFault() {
    Map<Malformed, FrameDropReason> reasons = new EnumMap<>(Malformed.class);
    for (Malformed fault : Malformed.values()) {
      reasons.put(fault, valueOf(fault.name()));
    }
    return reasons;
  }

  public static FrameDropReason of(Malformed fault) {
    return Objects.requireNonNull(BY_FAULT.get(fault));
  }

  /** Decodes a negative result of {@link Responder#respond}. */
  public static FrameDropReason ofVerdict(int verdict) {
    return ALL.get(-1 - verdict);
  }

  /** Encodes this reason as a negative result of {@link Responder#respond}. */
  @SuppressWarnings("EnumOrdinal") // One int carries a length or a reason, without allocation.
  int verdict() {
    return -1 - ordinal();
  }
}
