package dev.starling.speaker.report.node;

import dev.starling.arpndp.link.Interfaces;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Drops address conflicts with this host's own cards. The core knows only the service links. */
public final class OwnCardFilter implements Supplier<List<Problem>> {

  private final Supplier<List<Problem>> source;
  private final Supplier<Set<String>> ownMacs;
  private List<String> judged = List.of();
  private Set<String> own = Set.of();

  public OwnCardFilter(Supplier<List<Problem>> source) {
    this(source, OwnCardFilter::macsOfThisHost);
  }

  OwnCardFilter(Supplier<List<Problem>> source, Supplier<Set<String>> ownMacs) {
    this.source = source;
    this.ownMacs = ownMacs;
  }

  @Override
  public List<Problem> get() {
    List<Problem> all = source.get();
    List<String> macs =
        all.stream()
            .filter(each -> each.is(ProblemCode.ADDRESS_CONFLICT))
            .map(Problem::peer)
            .toList();
    if (!macs.equals(judged)) {
      judged = macs;
      own = macs.isEmpty() ? Set.of() : ownMacs.get();
    }
    return all.stream()
        .filter(it -> !it.is(ProblemCode.ADDRESS_CONFLICT) || !own.contains(it.peer()))
        .toList();
  }

  private static Set<String> macsOfThisHost() {
    return Interfaces.ethernet().stream()
        .map(name -> Interfaces.read(name).mac())
        .filter(Objects::nonNull)
        .map(MacAddress::toString)
        .collect(Collectors.toSet());
  }
}
