package dev.starling.kube.plan;

import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.election.Terms;
import dev.starling.kube.model.Candidate;
import dev.starling.kube.model.ExpectedSpeaker;
import dev.starling.kube.model.NodeExclusion;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Resolution;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.model.SharedIp;
import dev.starling.kube.model.WithheldReason;
import dev.starling.membership.Observers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Translates a {@link Resolution} into the core's {@link Plan}: the expected speakers, and for each
 * IP the nodes and links that may announce it. The core knows nothing of Kubernetes, and elects
 * from this plan alone.
 *
 * <p>Suppose that two {@code Local} Services share an IP, one with Pods on n1 and n2, and one on n2
 * and n3. MetalLB elects for each Service, so n1 and n3 may both answer. Here the IP is in one
 * election. The oldest Service decides, among the candidates common to the Services if there are
 * any, so n2 wins.
 *
 * <p>The planner also applies the limits of the speakers' protocol on nodes and interface names,
 * and withholds a unique Service for which there are too few observers. It reports each such case
 * as {@link Unplanned}. A node that is excluded, or has no speaker's Pod, gets a plan that drains
 * it. {@code PlannerTest} shows each rule.
 */
public final class Planner {
  /** The most interface names in a plan: as many as a speaker can report, less the wildcard. */
  static final int LINKS = 63;

  /** The most speakers: the membership's limit on peers, plus this speaker. */
  static final int SPEAKERS = 1_025;

  private static final Eligibility NOBODY = new Eligibility.Listed(new TreeMap<>());

  private static final Set<WithheldReason> NOT_FOR_US =
      EnumSet.of(WithheldReason.NOT_LOAD_BALANCER, WithheldReason.OTHER_CLASS);

  private final Resolution resolution;
  private final Self self;
  private final SortedMap<ObjectName, ServiceVerdict> verdicts = new TreeMap<>();
  private final SortedMap<ObjectName, ServiceVerdict.Announced> announced = new TreeMap<>();
  private final SortedSet<String> expected = new TreeSet<>();
  private final List<Unplanned> unplanned = new ArrayList<>();
  private final SortedSet<String> links = new TreeSet<>();
  private final IdentityHashMap<SortedMap<String, Candidate>, Eligibility> eligibilities =
      new IdentityHashMap<>();
  private final IdentityHashMap<SortedMap<String, NodeExclusion>, SortedMap<String, String>> whys =
      new IdentityHashMap<>();

  private Planner(Resolution resolution, Self self) {
    this.resolution = resolution;
    this.self = self;
  }

  public static Planned plan(Resolution resolution, Self self) {
    return new Planner(resolution, self).plan();
  }

  private Planned plan() {
    List<ExpectedSpeaker> counted = counted();
    Absence absence = absence(counted);
    counted.forEach(peer -> expected.add(peer.node()));
    expected.add(self.node());
    resolution.services().forEach(this::sort);
    SortedMap<ServiceIp, List<ObjectName>> sharers = new TreeMap<>();
    for (SharedIp shared : resolution.shared()) {
      List<ObjectName> left =
          shared.services().stream().filter(each -> announced.containsKey(each)).toList();
      if (left.size() > 1) {
        sharers.put(shared.ip(), left);
      }
    }
    List<ServicePlan> services = new ArrayList<>();
    announced.forEach((name, service) -> add(name, service, sharers, services));
    resolution
        .faults()
        .forEach(
            fault ->
                unplanned.add(
                    new Unplanned(
                        fault.kind() + " " + fault.name(), fault.reason().name(), fault.text())));
    List<ExpectedSpeaker> peers = reachable(counted);
    Collections.sort(unplanned);
    NodeExclusion exclusion = resolution.ownExclusion();
    String drain = absence != null ? absence.word() : exclusion != null ? exclusion.name() : "";
    return new Planned(new Plan(expected, services, drain), peers, verdicts, unplanned, absence);
  }

  /** Returns the first {@link #SPEAKERS} by node name, so that all speakers count the same set. */
  private List<ExpectedSpeaker> counted() {
    List<ExpectedSpeaker> all = resolution.peers();
    if (all.size() <= SPEAKERS) {
      return all;
    }
    String detail = all.size() + " of " + SPEAKERS;
    unplanned.add(
        new Unplanned("Pods", Absence.TOO_MANY_SPEAKERS.word(), detail, /* fault= */ true));
    return all.subList(0, SPEAKERS);
  }

  private @Nullable Absence absence(List<ExpectedSpeaker> counted) {
    if (counted.stream().anyMatch(this::isSelf)) {
      return null;
    }
    Absence absence =
        resolution.peers().stream().anyMatch(this::isSelf)
            ? Absence.TOO_MANY_SPEAKERS
            : Absence.NO_POD;
    unplanned.add(new Unplanned("node " + self.node(), absence.word(), "", /* fault= */ true));
    return absence;
  }

  private boolean isSelf(ExpectedSpeaker peer) {
    return peer.node().equals(self.node());
  }

  /** Returns the other speakers that have an address of this speaker's family. */
  private List<ExpectedSpeaker> reachable(List<ExpectedSpeaker> counted) {
    List<ExpectedSpeaker> others = new ArrayList<>();
    for (ExpectedSpeaker peer : counted) {
      if (isSelf(peer)) {
        continue;
      }
      ServiceIp foreign = peer.host(!self.ipv6());
      if (peer.host(self.ipv6()) != null) {
        others.add(peer);
      } else if (foreign != null) {
        unplanned.add(
            new Unplanned("node " + peer.node(), "otherFamily", foreign.text(), /* fault= */ true));
      } else {
        unplanned.add(new Unplanned("node " + peer.node(), "noHostAddress", ""));
      }
    }
    return others.subList(0, Math.min(others.size(), SPEAKERS - 1));
  }

  /**
   * Records the final verdict on a Service. The owner of a unique IP answers only while a majority
   * confirms it, through its observers. With too few of those it could not, so the Service is
   * withheld with a reason that names the setting.
   */
  private void sort(ObjectName name, ServiceVerdict given) {
    ServiceVerdict verdict = given;
    // Either all peers observe an owner, or enough of them to relay its quorum lease in time.
    int peers = expected.size() - 1;
    if (given instanceof ServiceVerdict.Announced service
        && service.unique()
        && self.observers() < Math.min(peers, Observers.RELAYING_MIN)) {
      String detail = self.observers() + " observers, " + peers + " peers";
      verdict =
          new ServiceVerdict.Withheld(
              WithheldReason.UNIQUE_NEEDS_OBSERVERS, detail, service.excluded());
    }
    verdicts.put(name, verdict);
    switch (verdict) {
      case ServiceVerdict.Withheld(WithheldReason reason, String text, _) -> {
        if (!NOT_FOR_US.contains(reason)) {
          unplanned.add(new Unplanned(name.toString(), reason.word(), text, reason.isFault()));
        }
      }
      case ServiceVerdict.Announced service -> announced.put(name, service);
    }
  }

  /** Adds the IPs for which this Service is the oldest, in one plan for each set of sharers. */
  private void add(
      ObjectName name,
      ServiceVerdict.Announced service,
      SortedMap<ServiceIp, List<ObjectName>> sharers,
      List<ServicePlan> services) {
    SortedMap<List<ObjectName>, SortedSet<ServiceIp>> groups =
        new TreeMap<>((a, b) -> a.toString().compareTo(b.toString()));
    for (ServiceIp ip : service.ips()) {
      List<ObjectName> all = sharers.getOrDefault(ip, List.of(name));
      if (all.getFirst().equals(name)) {
        groups.computeIfAbsent(all, _ -> new TreeSet<>()).add(ip);
      }
    }
    groups.forEach(
        (all, ips) -> {
          Eligibility eligibility = eligibility(service, all);
          if (eligibility.equals(NOBODY)) {
            unplanned.add(new Unplanned(name.toString(), "tooManyInterfaces", ""));
          }
          services.add(
              new ServicePlan(
                  String.join(" ", all.stream().map(ObjectName::toString).toList()),
                  ips,
                  service.decidingIp(),
                  eligibility,
                  service.unique(),
                  whys.computeIfAbsent(service.excluded(), Planner::words)));
        });
  }

  /**
   * Narrows the oldest Service's candidates to those of each Service that shares the IP. A Service
   * with no node in common is passed over, or nobody would announce the IP for any of them.
   */
  private Eligibility eligibility(ServiceVerdict.Announced service, List<ObjectName> all) {
    SortedMap<String, Candidate> candidates = service.candidates();
    for (ObjectName name : all) {
      ServiceVerdict.Announced other = announced.getOrDefault(name, service);
      if (!candidates.equals(other.candidates())) {
        SortedMap<String, Candidate> common = new TreeMap<>(candidates);
        common.keySet().retainAll(other.candidates().keySet());
        candidates = common.isEmpty() ? candidates : common;
      }
    }
    return eligibilities.computeIfAbsent(candidates, this::eligibility);
  }

  private Eligibility eligibility(SortedMap<String, Candidate> candidates) {
    SortedMap<String, Terms> nodes = new TreeMap<>();
    candidates.forEach(
        (node, candidate) -> {
          SortedSet<String> named = links(candidate);
          if (!named.isEmpty()) {
            nodes.put(node, new Terms(candidate.score(), named));
          }
        });
    return nodes.isEmpty() ? NOBODY : new Eligibility.Listed(nodes);
  }

  /** Returns a candidate's links, without new names beyond {@link #LINKS}. */
  private SortedSet<String> links(Candidate candidate) {
    SortedSet<String> interfaces = candidate.interfaces();
    if (interfaces == null) {
      return new TreeSet<>(List.of(ServicePlan.ANY_LINK));
    }
    SortedSet<String> known = new TreeSet<>();
    for (String name : interfaces) {
      if (!name.equals(ServicePlan.ANY_LINK) && (links.contains(name) || links.size() < LINKS)) {
        links.add(name);
        known.add(name);
      }
    }
    return known;
  }

  private static SortedMap<String, String> words(SortedMap<String, NodeExclusion> excluded) {
    SortedMap<String, String> words = new TreeMap<>();
    excluded.forEach((node, reason) -> words.put(node, reason.name()));
    return Collections.unmodifiableSortedMap(words);
  }
}
