package dev.starling.core.ownership.servicelist;

import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Says in words how a peer's settings file differs from this node's: which IPs either lacks, and
 * which services have other settings. Without it, an operator would only learn that two digests
 * differ.
 *
 * <p>The comparison goes through every IP, which would delay the event loop. So it is made when it
 * is first asked for, which one thread outside the loop does.
 */
final class Difference implements Supplier<Problem> {
  private static final int EXAMPLES_MAX = 5;

  private final String peer;
  private final ServiceList theirs;
  private final ServiceList ours;
  private final SortedMap<ServiceIp, IpRanking> rankings;
  private @Nullable Problem problem;

  Difference(
      String peer, ServiceList theirs, ServiceList ours, SortedMap<ServiceIp, IpRanking> rankings) {
    this.peer = peer;
    this.theirs = theirs;
    this.ours = ours;
    this.rankings = rankings;
  }

  @Override
  public Problem get() {
    if (problem == null) {
      problem =
          ProblemCode.SETTINGS_DIFFER.about(
              peer,
              "The settings file of %s differs from this node's: %s."
                  .formatted(peer, String.join("; ", differences())),
              "Give all hosts the same services and the same set of nodes. A node is no candidate for an IP that its own file does not let it own.");
    }
    return problem;
  }

  private List<String> differences() {
    List<String> lacking = new ArrayList<>();
    SortedMap<String, Set<String>> servicesBySetting = new TreeMap<>();
    IdentityHashMap<ServicePlan, LocalServices.Digests> known = new IdentityHashMap<>();
    for (IpRanking ranking : rankings.values()) {
      ServicePlan service = ranking.service();
      ServiceList.Range range = theirs.find(ranking.ip());
      if (range != null) {
        var digests = known.computeIfAbsent(service, LocalServices.Digests::of);
        for (String setting : differingSettings(range, service, digests)) {
          servicesBySetting.computeIfAbsent(setting, _ -> new TreeSet<>()).add(service.name());
        }
      } else if (theirs.covers(ranking.ip())) {
        lacking.add(ranking.ip() + " (" + service.name() + ")");
      }
    }
    List<String> found = new ArrayList<>();
    if (!lacking.isEmpty()) {
      found.add(peer + " lacks " + examples(lacking));
    }
    List<String> surplus = surplus();
    if (!surplus.isEmpty()) {
      found.add("this node lacks " + examples(surplus));
    }
    servicesBySetting.forEach(
        (setting, services) ->
            found.add("`%s` differs in the service %s".formatted(setting, examples(services))));
    if (found.isEmpty() && theirs.digest() != ours.digest()) {
      found.add("the services differ in IPs above the first " + ServiceList.RANGES_MAX + " ranges");
    }
    if (theirs.expectedDigest() != ours.expectedDigest()) {
      found.add(
          "`peers` names other nodes (%s there and %s here, the host itself included)"
              .formatted(theirs.expected(), ours.expected()));
    }
    return found;
  }

  private static List<String> differingSettings(
      ServiceList.Range range, ServicePlan service, LocalServices.Digests digests) {
    List<String> settings = new ArrayList<>();
    if (range.unique() != service.unique()) {
      settings.add("policy");
    }
    if (range.nodes() != digests.nodes()) {
      settings.add("nodes");
    }
    if (range.links() != digests.links()) {
      settings.add("interfaces");
    }
    return settings;
  }

  /** Returns the peer's IPs that this node lacks. A range ends early if it has too many to name. */
  private List<String> surplus() {
    List<String> surplus = new ArrayList<>();
    for (ServiceList.Range range : theirs.ranges()) {
      for (ServiceIp ip = range.first();
          surplus.size() <= EXAMPLES_MAX;
          ip = LocalServices.successor(ip)) {
        if (!rankings.containsKey(ip)) {
          surplus.add(ip.text());
        }
        if (ip.equals(range.last())) {
          break;
        }
      }
    }
    return surplus;
  }

  private static String examples(Collection<String> all) {
    String first = all.stream().limit(EXAMPLES_MAX).collect(Collectors.joining(", "));
    return all.size() > EXAMPLES_MAX ? first + " and more" : first;
  }
}
