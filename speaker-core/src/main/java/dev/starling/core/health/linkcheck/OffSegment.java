package dev.starling.core.health.linkcheck;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reports that this node owns an IP of another subnet. To be in another subnet is no fault. */
final class OffSegment {
  private final String node;
  private Set<ServiceIp> ips = Set.of();
  private Map<ServiceIp, String> owners = Map.of();
  private Optional<Problem> problem = Optional.empty();

  OffSegment(String node) {
    this.node = node;
  }

  /** Returns {@code others}, and this problem if there is one. */
  @SuppressWarnings("ReferenceEquality") // called in each step, and there may be thousands of IPs
  List<Problem> addTo(
      List<Problem> others, Set<ServiceIp> offSegment, Map<ServiceIp, String> elected) {
    if (offSegment != ips || elected != owners) {
      ips = offSegment;
      owners = elected;
      problem =
          ips.stream().filter(ip -> node.equals(elected.get(ip))).findFirst().map(OffSegment::of);
    }
    return problem.isEmpty() ? others : Stream.concat(others.stream(), problem.stream()).toList();
  }

  private static Problem of(ServiceIp ip) {
    return ProblemCode.OWNER_OFF_SEGMENT.of(
        "This node owns "
            + ip.text()
            + " as a last resort, but has no address in its subnet, so clients may not reach it.",
        "Run `starling why " + ip.text() + "` to see why no node of that subnet owns it.");
  }
}
