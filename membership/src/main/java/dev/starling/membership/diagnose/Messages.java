package dev.starling.membership.diagnose;

import dev.starling.membership.Peer;
import dev.starling.membership.PeerProblem;
import dev.starling.membership.PeerProblem.Cause;
import dev.starling.membership.seal.Opener;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The cause, the sentence and the remedy of each diagnosis. */
final class Messages {

  private static final String HINT = " These datagrams are not authenticated, so this is a hint.";
  private static final String SET_CLOCKS =
      "Upgrade that host, or synchronize both clocks with NTP.";
  private static final String SAME_KEY = "Put the same key into the key file of both hosts";
  private static final String SAME_CLUSTER = "set the same `cluster` on both hosts";

  private final Peer self;
  private final String cluster;

  Messages(Peer self, String cluster) {
    this.self = self;
    this.cluster = cluster;
  }

  PeerProblem otherKey(Peer peer) {
    return Cause.KEY_MISMATCH.about(
        peer.node(),
        named(peer) + " uses a key that this speaker does not have." + HINT,
        SAME_KEY + "; `starling status` shows the key ids of each.");
  }

  PeerProblem otherKeyOrCluster(Peer peer) {
    return Cause.KEY_MISMATCH.about(
        peer.node(),
        named(peer) + " uses another key or another cluster name." + HINT,
        SAME_KEY + ", and " + SAME_CLUSTER + ".");
  }

  PeerProblem otherCluster(Peer peer) {
    return Cause.CLUSTER_MISMATCH.about(
        peer.node(),
        "%s uses another cluster name than \"%s\".%s".formatted(named(peer), cluster, HINT),
        "Set the same `cluster` on both hosts, and restart the speaker that you changed.");
  }

  PeerProblem clockRefused(Peer peer, int aheadSeconds) {
    return clock(peer, aheadSeconds, "its datagrams are refused." + HINT);
  }

  PeerProblem clockDrifted(Peer peer, int aheadSeconds) {
    return clock(peer, aheadSeconds, "the two speakers will not find each other after a restart.");
  }

  // For 0.5 members: later releases compare no clocks.
  private static PeerProblem clock(Peer peer, int aheadSeconds, String consequence) {
    return Cause.CLOCK_OFFSET.about(
        peer.node(),
        "The clock of %s is %s %s this host's; the limit with release 0.5 is %s s, so %s"
            .formatted(
                named(peer),
                span(Duration.ofSeconds(aheadSeconds).abs()),
                aheadSeconds > 0 ? "ahead of" : "behind",
                Opener.CLOCK_TOLERANCE_SECONDS,
                consequence),
        SET_CLOCKS);
  }

  PeerProblem badTag(Peer peer) {
    return Cause.DATAGRAMS_ALTERED.about(
        peer.node(),
        "Datagrams from " + named(peer) + " have the right key id but fail authentication." + HINT,
        "Remove any address translation (NAT) between the two hosts.");
  }

  PeerProblem otherProtocol(Peer peer) {
    return Cause.OTHER_PROTOCOL.about(
        peer.node(),
        named(peer) + " sends datagrams of another protocol, or another version of it." + HINT,
        "Check which program has UDP port %s there (`ss -ulpn`); MetalLB's speaker uses 7946 too."
            .formatted(peer.address().getPort()));
  }

  PeerProblem outboundBlocked(Peer peer) {
    return Cause.UDP_BLOCKED_OUTBOUND.about(
        peer.node(),
        "UDP from this host to %s is blocked: %s is heard here, and reports that it hears nothing."
            .formatted(named(peer), peer.node()),
        allow(self, peer, "of " + peer.node()));
  }

  PeerProblem inboundBlocked(Peer peer) {
    return Cause.UDP_BLOCKED_INBOUND.about(
        peer.node(),
        "UDP from %s to this host is blocked: %s hears this speaker, but nothing arrives on port %s."
            .formatted(named(peer), peer.node(), self.address().getPort()),
        allow(peer, self, "of this host"));
  }

  private static String allow(Peer from, Peer to, String whose) {
    return "Allow UDP from %s to %s port %s; check the firewall %s first."
        .formatted(ip(from), ip(to), to.address().getPort(), whose);
  }

  PeerProblem silent(Peer peer) {
    // Meaning (problems 2): This is the problem `peer_silent`. It follows every failover after a
    // few seconds, because the failed node is still listed as a peer. The other nodes serve its IPs
    // if they can.
    // Remedy: If that node is down, start it. If its speaker runs, allow the speakers' UDP port in
    // both directions, and check that its `peers` has this host.
    return Cause.PEER_SILENT.about(
        peer.node(),
        "Nothing arrives from %s: its host or speaker is off or starved of CPU time, or UDP is"
                .formatted(named(peer))
            + " blocked from it to this host or in both directions.",
        "Start its speaker. If it runs, allow UDP port %s both ways between %s and %s, and check"
                .formatted(peer.address().getPort(), ip(self), ip(peer))
            + " that its `peers` has this host; its own status may say more.");
  }

  PeerProblem notJoined(Peer peer) {
    return Cause.PEER_NOT_JOINED.about(
        peer.node(),
        named(peer) + " is heard, but is not in this speaker's group.",
        "Read `starling status` on %s and on the first member of this group."
            .formatted(peer.node()));
  }

  PeerProblem peerNameDiffers(Peer peer, String given) {
    return peerName(peer, "calls itself \"" + given + "\"");
  }

  PeerProblem peerNameUnknown(Peer peer) {
    return peerName(peer, "uses another name");
  }

  private static PeerProblem peerName(Peer peer, String claim) {
    return Cause.NODE_NAME_MISMATCH.about(
        peer.node(),
        "The speaker at %s %s, but this host lists it as \"%s\" and refuses it."
            .formatted(ip(peer), claim, peer.node()),
        "Set `node: %s` there and restart it, or change its entry in `peers` here."
            .formatted(peer.node()));
  }

  PeerProblem ownNameDiffers(Peer peer, String listed) {
    return Cause.NODE_NAME_MISMATCH.about(
        peer.node(),
        "This speaker calls itself \"%s\", but %s lists it as \"%s\" and refuses it."
            .formatted(self.node(), named(peer), listed),
        "Set `node: %s` here and restart, or change this host's entry in `peers` on %s."
            .formatted(listed, peer.node()));
  }

  PeerProblem peerNameTaken(Peer peer, Peer owner) {
    if (owner.equals(self)) {
      return Cause.DUPLICATE_NODE_NAME.about(
          peer.node(),
          "The name \"%s\" is used twice: by this host, and by the speaker at %s."
              .formatted(self.node(), ip(peer)),
          "Give each host its own `node` and restart it; this host lists %s as \"%s\"."
              .formatted(ip(peer), peer.node()));
    }
    return Cause.DUPLICATE_NODE_NAME.about(
        peer.node(),
        "The name \"%s\" is used twice: it belongs to %s, and the speaker at %s uses it too."
            .formatted(owner.node(), ip(owner), ip(peer)),
        "Set `node: %s` on %s and restart its speaker.".formatted(peer.node(), ip(peer)));
  }

  PeerProblem ownNameTaken(Peer peer, String listed) {
    return Cause.DUPLICATE_NODE_NAME.about(
        peer.node(),
        "The name \"%s\" is used twice: %s knows another host by it, and lists this one as \"%s\"."
            .formatted(self.node(), named(peer), listed),
        "Set `node: %s` here and restart the speaker.".formatted(listed));
  }

  PeerProblem nameTwiceInView(List<Peer> members) {
    String name = members.getFirst().node();
    return Cause.DUPLICATE_NODE_NAME.about(
        name,
        "The name \"%s\" is used twice: by the members at %s. Only the last to join owns IPs."
            .formatted(
                name, members.stream().map(Messages::ip).collect(Collectors.joining(" and "))),
        "Give each host its own `node`, and restart the speaker that you changed.");
  }

  PeerProblem foreignHost(InetAddress source) {
    String address = source.getHostAddress();
    return Cause.UNEXPECTED_SENDER.about(
        address,
        "A speaker at " + address + " sends to this host, but is not among its peers." + HINT,
        "Add it to `peers` here under a name of its own, or remove this host from its `peers`.");
  }

  private static String span(Duration span) {
    if (span.toDays() > 0) {
      return span.toDays() + " d " + span.toHoursPart() + " h";
    }
    return span.toHours() > 0
        ? span.toHours() + " h " + span.toMinutesPart() + " min"
        : span.toSeconds() + " s";
  }

  private static String named(Peer peer) {
    return peer.node() + " (" + ip(peer) + ")";
  }

  private static String ip(Peer peer) {
    return peer.address().getAddress().getHostAddress();
  }
}
