package dev.starling.core;

/** Why no node on this side claims an IP, although there may be candidates. */
public enum Silence {
  /** No node passed the election's filters. */
  NO_CANDIDATE,
  /** The service promotes or is {@code unique}, and the view has no quorum. */
  NO_MAJORITY,
  /** See {@link SpeakerState#ISOLATED}. */
  ISOLATED,
  /**
   * This node is probing the segment for another host that answers for the IP; that takes 30 ms.
   */
  ASKING,
  /**
   * A host outside the view answers for the IP on this segment: the speakers cannot reach each
   * other, but the segment works.
   */
  ANSWERED_ELSEWHERE,
  /**
   * A node that has left may answer until its lease ends. Applies if the policy is {@code unique},
   * or if a merge has left that node out.
   */
  SUCCESSION,
  /** See {@link SpeakerState#YIELDING}. */
  YIELDING,
  /** A speaker without a lease makes no new claim. See {@link SpeakerState#LOCAL_STALL}. */
  LOCAL_STALL,
  /** This node or the IP's future owner is still settling. See {@link SpeakerState#SETTLING}. */
  SETTLING,
  /** This node has won the IP, but that is the address of one of its default gateways. */
  IP_OF_GATEWAY,
  /** This node has won the IP, but that is an address of one of its own links. */
  IP_OF_LINK,
  /**
   * The policy is {@code unique}, the members do not all observe one another, and one of them does
   * not support quorum leases.
   */
  UNIQUE_NEEDS_OBSERVERS,
  /** This node has no quorum, and lacks the card of one of the IPs of the service. */
  CARD_LOST,
  /** This node has a stale plan, which lists no other candidate. A peer's plan may. */
  STALE_PLAN,

  /** The service has {@code together}, and the file of the service's owner lacks this IP. */
  OWNER_LACKS_IP,
  /** This node has won the IP, and gives the last owner time to resume after a disturbance. */
  AWAITING_OWNER,
  /** This node has won the IP, and waits for the members' descriptions in a new view. */
  AWAITING_PEERS,
  /** This node is alone and cannot serve the IP properly, so a peer outside the view goes first. */
  AWAITING_HEALTHY_NODE,
  /** The IP is new, and {@code spread: even} is about to choose its owner. */
  SPREADING,
  /** The IP is new, and the service proxy of this node has no rule for it yet. */
  AWAITING_PROXY,
  /** This node has won the IP, and waits for the old primary's {@code onRelease}. */
  AWAITING_DEMOTION,
  /** The old primary's {@code onRelease} has failed, and its application may still serve. */
  DEMOTION_FAILED,
  /** The old primary's host still answers, and its speaker has not confirmed a demotion. */
  PRIMARY_UNCONFIRMED,
  /** The fence command has yet to switch the old primary's host off. */
  AWAITING_FENCE,
  /** The members, or the winner's disk, have yet to confirm the term of a promotion. */
  AWAITING_TERM,
  /** The winner cannot rule out that another host has been the primary, and has newer data. */
  MAY_BE_OUTDATED,
  /** Each candidate has missed a promotion, fails its standby check, or cannot store a term. */
  NO_FIT_STANDBY
}
