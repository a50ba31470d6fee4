package dev.starling.cli.doctor.rules;

import dev.starling.membership.diagnose.Inquiry;
import dev.starling.settings.config.SpeakerSettings;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What arrived from one peer while this host, without a speaker, sent it inquiries. */
public record PeerContact(
    SpeakerSettings.Peer peer, Set<Sign> signs, long aheadSeconds, @Nullable Inquiry told) {

  /** A kind of datagram. */
  public enum Sign {
    /** Anything arrived at the cluster port. */
    AT_CLUSTER_PORT,
    /** A reply arrived at either port. */
    REPLY,
    /** A datagram was sealed with a key of this host. Only then {@code aheadSeconds} counts. */
    AUTHENTIC,
    UNKNOWN_KEY,
    BAD_TAG,
    OTHER_PROTOCOL,
    SAME_CLUSTER,
    OTHER_CLUSTER
  }

  /** Returns the contact before anything has arrived. */
  public static PeerContact silent(SpeakerSettings.Peer peer) {
    return new PeerContact(peer, Set.of(), 0, null);
  }

  /** Returns the contact with one more sign. */
  public PeerContact with(Sign sign) {
    Set<Sign> more = EnumSet.of(sign);
    more.addAll(signs);
    return new PeerContact(peer, more, aheadSeconds, told);
  }

  /** Returns the contact after an authentic datagram, which may be an inquiry. */
  public PeerContact authentic(long ahead, @Nullable Inquiry inquiry) {
    PeerContact next =
        new PeerContact(peer, signs, ahead, inquiry == null ? told : inquiry).with(Sign.AUTHENTIC);
    return inquiry != null && inquiry.reply() ? next.with(Sign.REPLY) : next;
  }

  /** Whether this kind of datagram has arrived. */
  public boolean has(Sign sign) {
    return signs.contains(sign);
  }
}
