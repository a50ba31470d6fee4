package dev.starling.cli.doctor.rules;

import dev.starling.cli.doctor.rules.PeerContact.Sign;
import dev.starling.election.ServiceIp;
import dev.starling.membership.diagnose.Inquiry;
import dev.starling.membership.seal.Opener;
import dev.starling.settings.config.SpeakerSettings;
import java.net.InetSocketAddress;
import java.util.List;

/** Judges the peers by their datagrams, on a host without a running speaker. */
public final class ContactCheck {
  private static final String HINT = " Its datagrams cannot be authenticated, so this is a hint.";

  private final SpeakerSettings config;
  private final PeerResults results = new PeerResults();

  private ContactCheck(SpeakerSettings config) {
    this.config = config;
  }

  /** Returns the findings about path, clock, key and settings. */
  public static List<Finding> judge(SpeakerSettings config, List<PeerContact> contacts) {
    if (contacts.isEmpty()) {
      return skipped("The settings list no peer.");
    }
    ContactCheck check = new ContactCheck(config);
    for (PeerContact contact : contacts) {
      check.path(contact);
      check.key(contact);
      check.names(contact);
      if (contact.has(Sign.AUTHENTIC)) {
        check.results.clock(contact.peer().name(), contact.aheadSeconds());
      } else {
        check.results.skip(Topic.PEER_CLOCK, "No authentic datagram", contact.peer().name());
      }
    }
    return check.results.findings();
  }

  /** Returns the four checks of peers as skipped. */
  public static List<Finding> skipped(String reason) {
    return PeerResults.skipped(reason);
  }

  private void path(PeerContact contact) {
    String name = contact.peer().name();
    InetSocketAddress there = contact.peer().address();
    InetSocketAddress here = new InetSocketAddress(config.bind(), config.port());
    boolean inTime = Math.abs(contact.aheadSeconds()) <= Opener.CLOCK_TOLERANCE_SECONDS;
    if (contact.has(Sign.REPLY) && contact.has(Sign.AT_CLUSTER_PORT)) {
      results.pass(Topic.PEER_PATH, name);
    } else if (contact.has(Sign.REPLY)) {
      results.add(blocked("from " + name + " to this host", there, here, "this host"));
    } else if (contact.told() != null && inTime) {
      results.add(blocked("from this host to " + name, here, there, name));
    } else if (contact.signs().isEmpty()) {
      // Before the first start of a cluster, every peer is silent.
      results.add(
          Topic.PEER_PATH.warning(
              "Nothing arrives from " + name + " (" + new ServiceIp(there.getAddress()) + ").",
              "Start its speaker. If it runs, allow UDP port %s both ways, and list this host in its peers."
                  .formatted(there.getPort())));
    } else {
      results.skip(
          Topic.PEER_PATH, "Datagrams arrive, but no reply confirms the outbound path", name);
    }
  }

  private static Finding blocked(
      String direction, InetSocketAddress from, InetSocketAddress to, String firewall) {
    return Topic.PEER_PATH.failure(
        "UDP " + direction + " is blocked.",
        "Allow UDP from %s to %s port %s; check the firewall of %s first."
            .formatted(
                new ServiceIp(from.getAddress()),
                new ServiceIp(to.getAddress()),
                to.getPort(),
                firewall));
  }

  private void key(PeerContact contact) {
    String name = contact.peer().name();
    if (contact.has(Sign.AUTHENTIC)) {
      results.pass(Topic.PEER_KEY, name);
    } else if (contact.has(Sign.OTHER_CLUSTER)) {
      hint(
          name + " uses another cluster name than \"" + config.cluster() + "\".",
          "Set the same cluster on both hosts.");
    } else if (contact.has(Sign.UNKNOWN_KEY)) {
      boolean sure = contact.has(Sign.SAME_CLUSTER);
      hint(
          name + " uses another key" + (sure ? "." : " or another cluster name."),
          "Put the same key into the key file of both hosts"
              + (sure ? "." : ", and set the same cluster."));
    } else if (contact.has(Sign.BAD_TAG)) {
      hint(
          name + " has the right key id, but its datagrams are altered on the way.",
          "Remove any address translation (NAT) between the two hosts.");
    } else if (contact.has(Sign.OTHER_PROTOCOL)) {
      hint(
          name + " sends datagrams of another protocol.",
          "Find the program with 'ss -ulpn' there. MetalLB's speaker uses port 7946 too.");
    } else {
      results.skip(Topic.PEER_KEY, "No datagram", name);
    }
  }

  private void hint(String message, String remedy) {
    results.add(Topic.PEER_KEY.failure(message + HINT, remedy));
  }

  private void names(PeerContact contact) {
    String name = contact.peer().name();
    Inquiry told = contact.told();
    if (told != null && !told.sender().equals(name)) {
      results.add(
          Topic.SETTINGS.failure(
              "The peer that this host lists as \"%s\" calls itself \"%s\"."
                  .formatted(name, told.sender()),
              "Correct node there, or peers here."));
    } else if (told != null && !told.receiver().equals(config.node())) {
      results.add(
          Topic.SETTINGS.failure(
              "This host calls itself \"%s\", but %s lists it as \"%s\"."
                  .formatted(config.node(), name, told.receiver()),
              "Correct node here, or peers there."));
    } else {
      results.skip(Topic.SETTINGS, "Only a running speaker can compare its settings with", name);
    }
  }
}
