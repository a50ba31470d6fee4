package dev.starling.core.health.serviceprobe;

import org.jspecify.annotations.Nullable;

/**
 * What one round has seen of one port.
 *
 * @param partner null if the partner was not probed
 * @param clients how this node has answered real clients meanwhile
 * @param passesFromHost whether this host has sent SYNs to the port itself, and all were answered
 */
public record Observation(
    Replies own, @Nullable Replies partner, Clients clients, boolean passesFromHost) {
  public Observation(Replies own, @Nullable Replies partner, Clients clients) {
    this(own, partner, clients, false);
  }

  /** What has become of the SYNs of real clients. */
  public enum Clients {
    NONE,
    /** The node has accepted at least one. */
    ACCEPTED,
    UNANSWERED
  }

  /** The result for a guessed port that no client can use. */
  public static final Observation PRIVATE =
      new Observation(new Replies(false, Listening.ONLY_ON_LOOPBACK, 0, 0), null, Clients.NONE);

  /** Returns the result of a round without probes. */
  public static Observation of(Clients clients) {
    return new Observation(new Replies(true, Listening.UNKNOWN, 0, 0), null, clients);
  }

  /** How a host's servers listen on the port. */
  public enum Listening {
    /** Always so on Kubernetes. */
    UNKNOWN,
    NOT_AT_ALL,
    ON_OTHER_ADDRESSES,
    ON_ALL_ADDRESSES,
    ON_THE_IP,
    /** Its accept queue is full, so the kernel drops SYNs. */
    BUSY,
    /** The port is not probed, so no message has this value. */
    ONLY_ON_LOOPBACK
  }

  /**
   * The SYNs that one node has answered.
   *
   * @param hasIp whether it takes packets for the service IP; a standby may lack the address
   * @param atNode for the same port of the node's own address; 0 on Kubernetes
   */
  public record Replies(boolean hasIp, Listening listening, int atIp, int atNode) {

    /** Whether nothing speaks against the node after so many SYNs. */
    public boolean passes(int count) {
      return answered(count) == count;
    }

    private Replies times(int factor) {
      return new Replies(hasIp, listening, factor * atIp, factor * atNode);
    }

    private int answered(int count) {
      if (hasIp) {
        return atIp;
      }
      return switch (listening) {
        case ON_THE_IP -> count;
        case ON_OTHER_ADDRESSES -> 0;
        default -> atNode;
      };
    }
  }

  /** Scales the counts of a round with fewer SYNs to those of a {@link Trial}. */
  Observation scaledFrom(int count) {
    int factor = Trial.COUNT / count;
    return new Observation(
        own.times(factor), partner == null ? null : partner.times(factor), clients, passesFromHost);
  }

  /** The user's check, with its thresholds, decides about a server that has stopped. */
  boolean isLeftToCheck(ServiceProbePlan.Target target) {
    return own.listening == Listening.NOT_AT_ALL && target.checked();
  }

  /**
   * Whether a network policy of this node's Pods explains the lost SYNs. Such a policy admits the
   * Pod's own host, and cannot tell a masqueraded probe from a client. So the host must reach all
   * Pods, and some probe must have crossed a node.
   */
  boolean isExplainedByPolicy(ServiceProbePlan.Target target) {
    return passesFromHost
        && (target.pods().remote() ? own.atIp > 0 : partner != null && partner.atIp > 0);
  }

  /** Compares like with like. Returns null if the round says nothing about this node. */
  Trial.@Nullable Score score(ServiceProbePlan.Target target, boolean partnerServes) {
    if (own.passes(Trial.COUNT)) {
      return Trial.Score.PASSED;
    }
    int answered = own.answered(Trial.COUNT);

    // A server that accepts clients is busy or refuses only probes, unless each SYN draws a Pod of
    // any node.
    boolean draws = own.listening == Listening.UNKNOWN && target.nodes() == null;
    boolean serves = clients == Clients.ACCEPTED && (answered == 0 || !draws);
    if (partner == null || isLeftToCheck(target) || serves || own.listening == Listening.BUSY) {
      return null;
    }
    if (!partnerServes) {
      return new Trial.Score(answered, 0);
    }
    if (own.hasIp && partner.hasIp) {
      return new Trial.Score(answered, partner.atIp);
    }
    return switch (own.listening) {
      case ON_THE_IP -> null;
      // Some servers bind each address as it appears, so only a wildcard is a difference.
      case ON_OTHER_ADDRESSES ->
          new Trial.Score(
              answered,
              partner.listening == Listening.ON_ALL_ADDRESSES ? partner.answered(Trial.COUNT) : 0);
      default -> new Trial.Score(Math.max(answered, own.atNode), partner.atNode);
    };
  }
}
