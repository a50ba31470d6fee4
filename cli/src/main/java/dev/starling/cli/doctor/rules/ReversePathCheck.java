package dev.starling.cli.doctor.rules;

import dev.starling.settings.host.HostFaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds links on which strict reverse-path filtering drops the packets of clients. */
public final class ReversePathCheck {
  private ReversePathCheck() {}

  /**
   * A link on which IPv4 clients arrive.
   *
   * @param mode the larger of its {@code rp_filter} and that of {@code all}
   * @param toNeighbours the links by which replies to its own subnet leave
   * @param toRemote the links by which replies to other networks leave
   */
  public record Ingress(String link, long mode, Set<String> toNeighbours, Set<String> toRemote) {}

  /** Strict mode is harmless where the replies leave by the same link. */
  public static List<Finding> judge(List<Ingress> links) {
    if (links.isEmpty()) {
      return List.of(Topic.RP_FILTER.skipped("No link is known to carry an IPv4 service IP."));
    }
    List<Finding> found = new ArrayList<>();
    for (Ingress each : links) {
      String fix = "sysctl -w " + Phrases.sysctl(each.link(), "rp_filter", 2);
      HostFaults.reversePath(each.link(), each.mode(), /* neighbours= */ true, each.toNeighbours())
          .map(it -> Topic.RP_FILTER.failure(it.message(), it.remedy()))
          .or(() -> behindRouter(each))
          .ifPresent(finding -> found.add(finding.fixedBy(fix)));
    }
    String names = Phrases.some(links.stream().map(Ingress::link).toList());
    return Topic.RP_FILTER.orPass(found, "rp_filter lets clients in on " + names + ".");
  }

  private static Optional<Finding> behindRouter(Ingress each) {
    return HostFaults.reversePath(
            each.link(), each.mode(), /* neighbours= */ false, each.toRemote())
        .map(it -> Topic.RP_FILTER.warning(it.message(), it.remedy()));
  }
}
