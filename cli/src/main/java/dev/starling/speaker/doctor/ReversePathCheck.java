package dev.starling.speaker.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds links on which strict reverse-path filtering drops the packets of clients. */
public final class ReversePathCheck {
  private static final int STRICT = 1;

  private ReversePathCheck() {}

  /**
   * A link on which IPv4 clients arrive.
   *
   * @param mode the larger of its {@code rp_filter} and that of {@code all}
   * @param toNeighbours the links by which replies to its own subnet leave
   * @param toRemote the links by which replies to other networks leave
   */
  public record Ingress(String link, int mode, Set<String> toNeighbours, Set<String> toRemote) {}

  /** Strict mode is harmless where the replies leave by the same link. */
  public static List<Finding> judge(List<Ingress> links) {
    if (links.isEmpty()) {
      return List.of(Topic.RP_FILTER.skipped("No link is known to carry an IPv4 service IP."));
    }
    List<Finding> found = new ArrayList<>();
    for (Ingress each : links) {
      String remedy = "Use loose mode on the link, and keep that in a file of /etc/sysctl.d.";
      String fix = "sysctl -w " + Phrases.sysctl(each.link(), "rp_filter", 2);
      if (drops(each, each.toNeighbours())) {
        String message = message(each, "in its own subnet", each.toNeighbours());
        found.add(Topic.RP_FILTER.failure(message, remedy).fixedBy(fix));
      } else if (drops(each, each.toRemote())) {
        String message = message(each, "behind a router", each.toRemote());
        found.add(Topic.RP_FILTER.warning(message, remedy).fixedBy(fix));
      }
    }
    String names = Phrases.some(links.stream().map(Ingress::link).toList());
    return Topic.RP_FILTER.orPass(found, "rp_filter lets clients in on " + names + ".");
  }

  private static boolean drops(Ingress ingress, Set<String> egress) {
    return ingress.mode() == STRICT && !egress.isEmpty() && !egress.contains(ingress.link());
  }

  private static String message(Ingress ingress, String clients, Set<String> egress) {
    return "rp_filter is strict on %s and drops clients %s, because the route back uses %s."
        .formatted(ingress.link(), clients, Phrases.some(egress));
  }
}
