package dev.starling.cli.doctor.rules;

import dev.starling.cli.check.HostWarning;
import dev.starling.core.ProblemCatalog;
import dev.starling.core.step.problems.ProblemKind;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Judges the BGP sessions, or without a speaker what they will need. */
public final class BgpSessionCheck {
  private BgpSessionCheck() {}

  /**
   * Judges FRR's installation and the routes to the routers.
   *
   * @param warnings what {@code starling check} says about this host
   * @param unreachable the routers to which the kernel has no route
   */
  public static List<Finding> ofHost(List<HostWarning> warnings, List<ServiceIp> unreachable) {
    List<Finding> found = new ArrayList<>();
    for (HostWarning warning : warnings) {
      if (warning.kind() == HostWarning.Kind.NO_FRR) {
        found.add(
            Topic.BGP
                .failure(warning.text(), "Install FRR.")
                .fixedBy("apt-get install frr || dnf install frr"));
      } else if (warning.kind() == HostWarning.Kind.BGP_PEER) {
        found.add(Topic.BGP.warning(warning.text(), "Correct the peer, or this host's network."));
      }
    }
    if (!unreachable.isEmpty()) {
      found.add(
          Topic.BGP.failure(
              "This host has no route to the router " + Phrases.some(unreachable) + ".",
              "Add a route, or correct the peer's address."));
    }
    return found;
  }

  /** Judges the sessions of the running speaker. */
  public static List<Finding> ofSpeaker(SpeakerView view) {
    var bgp = view.report().bgp();
    if (bgp == null || bgp.sessionCount() == 0) {
      return List.of(Topic.BGP.skipped("This node has no BGP peer."));
    }
    List<Finding> found = new ArrayList<>();
    long count = bgp.sessionCount();
    boolean good = bgp.establishedCount() == count;
    for (var session : bgp.sessions()) {
      String address = session.address();
      boolean bfdDown = !List.of("", "up").contains(session.bfd().toLowerCase(Locale.ROOT));
      boolean bad = !session.established() || bfdDown;
      good &= !bad;
      if (bad && !isExplained(address, view)) {
        String state = session.established() ? "without BFD" : session.state();
        found.add(
            Topic.BGP.failure(
                ("The session with " + address + " is " + state + ". " + session.lastError())
                    .strip(),
                "Check the router's neighbor for this node, the AS numbers, the password and BFD."));
      }
    }
    return good ? List.of(Topic.BGP.pass("Every session is established (" + count + ").")) : found;
  }

  /** The speaker's own problem appears some seconds after a session fails. */
  private static boolean isExplained(String address, SpeakerView view) {
    return view.report().problems().stream()
        .anyMatch(
            it ->
                it.peer().equals(address)
                    && ProblemCatalog.kindOf(it).topic() == ProblemKind.Topic.BGP);
  }
}
