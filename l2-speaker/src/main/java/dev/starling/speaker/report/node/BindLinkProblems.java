package dev.starling.speaker.report.node;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Blames this host's link instead of the silent peers while that link has no carrier. */
public final class BindLinkProblems implements Supplier<List<Problem>> {
  private final InetAddress bind;
  private final Supplier<List<Problem>> membership;
  private final Supplier<Optional<String>> downLink;

  /** Corrects the problems of the membership that uses the address {@code bind}. */
  public BindLinkProblems(InetAddress bind, Supplier<List<Problem>> membership) {
    this(bind, membership, () -> downLink(bind));
  }

  BindLinkProblems(
      InetAddress bind, Supplier<List<Problem>> membership, Supplier<Optional<String>> downLink) {
    this.bind = bind;
    this.membership = membership;
    this.downLink = downLink;
  }

  @Override
  public List<Problem> get() {
    List<Problem> all = membership.get();
    List<Problem> others = all.stream().filter(each -> !each.is(ProblemCode.PEER_SILENT)).toList();
    if (others.size() == all.size()) {
      return all;
    }
    return downLink
        .get()
        .map(link -> Stream.concat(Stream.of(problem(link)), others.stream()).toList())
        .orElse(all);
  }

  private Problem problem(String link) {
    return ProblemCode.BIND_LINK_DOWN.of(
        "This host's link %s (%s) has no carrier, so the speaker hears no peer."
            .formatted(link, bind.getHostAddress()),
        "Check this host's cable and switch port, and that %s is up.".formatted(link));
  }

  private static Optional<String> downLink(InetAddress bind) {
    try {
      NetworkInterface link = NetworkInterface.getByInetAddress(bind);
      // isUp() also requires IFF_RUNNING, which follows the carrier.
      return link == null || link.isUp() ? Optional.empty() : Optional.of(link.getName());
    } catch (SocketException e) {
      return Optional.empty();
    }
  }
}
