package dev.starling.core.health.linkcheck;

import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the checks of all service links, and sums them up for the election and for the peers. */
public final class LinkChecks {
  /**
   * The state of the group that the checks depend on.
   *
   * @param reported whether every member's reports have arrived, or the wait for them is over
   * @param settled whether this speaker has told its peers that it is a candidate
   */
  public record Group(int members, boolean alone, boolean reported, boolean settled) {}

  /** If the peers are still there after this time, the bind address has moved to another link. */
  private static final long UNHEARD_NANOS = 3_000_000_000L;

  private final String node;
  private final MemberTable members;
  private final OwnerTable owners;
  private final PeerField<List<LinkReport>> peerReports =
      new PeerField<>(FieldCodec.LINK_REPORTS, LinkReport::parse, List.of());
  private final PeerLinks peers;
  private final OffSegment offSegment;
  private final ReplyCheck replies = new ReplyCheck();
  private final SortedMap<String, ServiceLink> links = new TreeMap<>();
  private final SortedMap<String, LinkState> states = new TreeMap<>();
  private List<ServiceLink> checked = List.of();
  private @Nullable LinkPolicy policy;
  private Set<String> named = Set.of();
  private Set<String> expected = Set.of();
  private List<ServicePlan> fileServices = List.of();
  private List<Problem> absent = List.of();
  private boolean stale = true;
  private long membersRevision = -1;
  private boolean alone;
  private boolean unheard;
  private boolean unbound;
  private long unheardNanos = Instants.NEVER;

  private Set<String> silent = Set.of();
  private SortedSet<Subnet> foreign = Collections.emptySortedSet();
  private List<Subnet> peerSubnets = List.of();
  private Demotion demotion = Demotion.NONE;
  private List<LinkReport> reports = List.of();
  private List<Byte> field = LinkReport.encode(List.of());
  private SortedMap<String, LinkEvidence> evidence = Collections.emptySortedMap();
  private List<Problem> problems = List.of();

  public LinkChecks(String node, MemberTable members, OwnerTable owners) {
    this.node = node;
    this.members = members;
    this.owners = owners;
    peers = new PeerLinks(node);
    offSegment = new OffSegment(node);
  }

  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, _, _) -> plan(it));
    on.change(
        Event.LinkAddressed.class,
        (it, now, _) -> {
          links.computeIfAbsent(it.link(), _ -> new ServiceLink(it)).configure(it, now);
          stale = true;
        });
    on.change(
        Event.ReplyPathsChanged.class,
        (it, _, _) -> {
          replies.paths(it.paths());
          stale = true;
        });
    on.change(Event.LinkSeen.class, (it, _, _) -> seen(it.link()));
  }

  private void plan(Event.PlanChanged changed) {
    policy = changed.linkPolicy();
    replies.onLoopback(changed.onLoopback());
    named = changed.plan().links();
    expected = changed.plan().expected();
    fileServices = changed.fromFile() ? changed.plan().services() : List.of();
    stale = true;
  }

  /** Takes a reply with its arrival on the listening clock. */
  public void answered(Event.ProbeAnswered reply, long arrivedNanos) {
    ServiceLink link = links.get(reply.link());
    if (link != null) {
      link.path.answered(reply.target(), reply.mac(), arrivedNanos);
    }
  }

  private void seen(LinkState state) {
    states.put(state.name(), state);
    if (!state.present() && !named.contains(state.name())) {
      states.remove(state.name());
      links.remove(state.name());
    }
    stale = true;
  }

  /** Ends the graces of lost addresses. They run in real time, because the peers do not wait. */
  public void endGraces(boolean isAlone, long nowNanos) {
    for (ServiceLink link : links.values()) {
      stale |= link.endGrace(isAlone, nowNanos);
    }
  }

  public long gracesDueNanos() {
    long next = Instants.NEVER;
    for (ServiceLink link : checked) {
      next = Instants.earlier(next, link.graceNanos());
    }
    return next;
  }

  /** Sends the probes that are due, judges the links, and returns whether a result has changed. */
  public boolean update(Group group, long nowNanos, StepEffects out) {
    boolean changed = refresh();
    if (group.alone() && !alone) {
      checked.forEach(link -> link.path.verify(nowNanos));
    }
    alone = group.alone();
    // No peer hears of a demotion without the bind address. A release would run onRelease, and the
    // speaker would take the IP back once it is alone.
    unheardNanos =
        unbound ? Instants.earlier(unheardNanos, nowNanos + UNHEARD_NANOS) : Instants.NEVER;
    boolean nowUnheard = unbound && !alone && !Instants.hasCome(unheardNanos, nowNanos);
    changed |= nowUnheard != unheard;
    unheard = nowUnheard;
    Set<String> nowSilent = new HashSet<>();
    SortedMap<String, LinkEvidence> nowEvidence = new TreeMap<>();
    List<LinkReport> nowReports = new ArrayList<>();
    for (ServiceLink link : checked) {
      link.update(group, nowNanos, out);
      PathCheck path = link.path;
      // A speaker that still settles waits for the verdict, so that no IP takes a detour.
      if (path.isDead() || (path.isUnproven() && group.settled())) {
        nowSilent.add(link.name);
      }
      // A peer that is switched off is no fault of a link that has no other neighbour.
      boolean isSilent =
          path.isSilent(nowNanos) && (!path.witnesses().isEmpty() || link.hasPeerReports());
      nowEvidence.put(
          link.name, new LinkEvidence(path.reach(), path.isDead(), isSilent, path.witnesses()));
      nowReports.add(link.report());
    }
    boolean reportsChanged = !nowReports.equals(reports);
    if (reportsChanged) {
      reports = nowReports;
      field = LinkReport.encode(reports);
    }
    changed |= replies.unanswered(replies.isDirect() ? Set.of() : unanswered(nowSilent));
    changed |= !nowSilent.equals(silent) || !nowEvidence.equals(evidence);
    if (changed) {
      silent = nowSilent;
      evidence = Collections.unmodifiableSortedMap(nowEvidence);
      demotion = unheard ? demote().withSubnets(demotion.subnets()) : demote();
      problems =
          Stream.of(absent, LinkProblems.of(evidence, demotion), demotion.misrouted())
              .flatMap(List::stream)
              .toList();
    }
    return changed || reportsChanged;
  }

  /** Whether no verdict is under way. The time is that of the listening clock. */
  public boolean isSteady(long nowNanos) {
    for (ServiceLink link : checked) {
      if (!link.path.isSteady(nowNanos)) {
        return false;
      }
    }
    return !unbound;
  }

  /* A speaker that is alone has no peer to prove a link dead. */
  private Set<String> unanswered(Set<String> nowSilent) {
    Set<String> names = new HashSet<>(nowSilent);
    checked.stream()
        .filter(link -> alone && link.path.isUnanswered())
        .forEach(link -> names.add(link.name));
    return names;
  }

  /** Derives the inputs of each link's checks, and returns whether the demotion may differ. */
  private boolean refresh() {
    if (policy == null || (!stale && membersRevision == members.revision())) {
      return false;
    }
    boolean changed = stale;
    if (stale) {
      stale = false;
      refreshLinks(policy);
    }
    membersRevision = members.revision();
    peerReports.update(members);
    if (peers.update(peerReports.byNode(), expected) || changed) {
      for (ServiceLink link : checked) {
        SortedSet<Subnet> missing = link.addressing.missing();
        link.refreshPeers(peers);
        changed |= !missing.equals(link.addressing.missing());
      }
      SortedSet<Subnet> next = peers.subnets();
      peerSubnets = List.copyOf(next);
      links.values().forEach(link -> next.removeAll(link.addressing.present()));
      next.removeIf(subnet -> !ServiceLink.containsAny(subnet, owners.rankings()));
      changed |= !next.equals(foreign);
      foreign = next;
    }
    return changed;
  }

  private void refreshLinks(LinkPolicy current) {
    for (ServiceLink link : links.values()) {
      LinkState state = states.get(link.name);
      if (state != null) {
        link.refresh(state, named.contains(link.name), current, owners.rankings());
      }
    }
    boolean decides = BindLinkWitness.decides(current, links.values());
    links.values().forEach(link -> link.farSide(decides && !link.isBound()));
    unbound =
        links.values().stream().anyMatch(ServiceLink::hasLostBindAddress)
            && links.values().stream().noneMatch(ServiceLink::isBound);
    List<ServiceLink> before = checked;
    checked =
        links.values().stream()
            .filter(ServiceLink::isChecked)
            .sorted(Comparator.comparing(link -> !named.contains(link.name)))
            .limit(LinkReport.LINKS_MAX)
            .toList();
    before.stream().filter(link -> !checked.contains(link)).forEach(link -> link.path.down());
    absent = LinkProblems.absent(node, fileServices, current.ipLinks(), states);
  }

  /* The search goes through every IP, so it runs only while this node may be demoted. */
  private Demotion demote() {
    if (silent.isEmpty()
        && foreign.isEmpty()
        && replies.isDirect()
        && links.values().stream().allMatch(link -> link.addressing.missing().isEmpty())) {
      return Demotion.NONE;
    }
    SortedSet<String> dead = new TreeSet<>();
    checked.stream().filter(link -> link.path.isDead()).forEach(link -> dead.add(link.name));
    return Demotion.of(node, owners.rankings(), links.values(), silent, dead, replies, foreign);
  }

  /** Returns the subnets of the peers' checked links. */
  public List<Subnet> peerSubnets() {
    return peerSubnets;
  }

  /** Whether the peers cannot hear this speaker, because its bind address has gone for good. */
  public boolean isUnheard() {
    return unheard;
  }

  public Demotion demotion() {
    return demotion;
  }

  /** Whether a link that is up still waits for its first verdict. That takes less than a second. */
  public boolean isPending() {
    return checked.stream().anyMatch(link -> link.path.isUnproven());
  }

  /**
   * Whether this speaker is alone, and a reply since then shows that the link is not the cause. A
   * reply on the link of the heartbeats counts for every link, as that of a witness does.
   */
  public boolean isProven(String name) {
    return alone
        && checked.stream()
            .anyMatch(
                link -> (link.isBound() || link.name.equals(name)) && link.hasOtherEvidence());
  }

  /**
   * Returns the last reply of a witness on this link that also counts for the other links. There is
   * none on a link that leaves a tie to the {@link BindLinkWitness}.
   */
  public OwnLinks.@Nullable Reply replyForAllLinks(String name, OwnLinks own) {
    ServiceLink link = links.get(name);
    if (link != null && link.isFarSide()) {
      return null;
    }
    return link == null || link.witnessProvesOnlyThis()
        ? own.lastReplyOfSettings(name)
        : own.lastReply(name);
  }

  /** Returns the links of a lone speaker on which the witness and the peers have fallen silent. */
  public Set<String> unwitnessed() {
    return !alone
        ? Set.of()
        : checked.stream()
            .filter(link -> link.path.isUnanswered() && !link.path.witnesses().isEmpty())
            .map(link -> link.name)
            .collect(Collectors.toSet());
  }

  /** Whether a witness or a gateway answers on any link. */
  public boolean reachesWitness() {
    return checked.stream().anyMatch(link -> link.path.reach() == Reach.WITNESS);
  }

  /** Returns the address of a peer for each local link that shares a segment with it. */
  public SortedMap<String, ServiceIp> addressesOf(String peer) {
    SortedMap<String, ServiceIp> addresses = new TreeMap<>();
    checked.forEach(link -> addresses.compute(link.name, (_, _) -> link.addressOf(peer, peers)));
    return addresses;
  }

  /** Whether the heartbeats to {@code peer} use a checked link other than {@code name}. */
  public boolean heartbeatsUseOtherLink(String peer, String name) {
    ServiceLink link = links.get(name);
    return (link == null || !link.isBound())
        && links.values().stream()
            .anyMatch(it -> it.isBound() && it.addressOf(peer, peers) != null);
  }

  /** Returns this node's reports, as a field of its description. */
  public List<Byte> field() {
    return field;
  }

  /** Returns the result for each checked link. The map does not change. */
  public SortedMap<String, LinkEvidence> evidence() {
    return evidence;
  }

  /**
   * Returns the results for the status. The link of the heartbeats always ranks as reaching a peer,
   * but a speaker that is alone knows that only from a reply.
   *
   * @param weak the links on which a neighbour answers in place of the witness
   */
  public SortedMap<String, LinkEvidence> shownEvidence(Set<String> weak) {
    if (!alone) {
      return evidence;
    }
    SortedMap<String, LinkEvidence> shown = new TreeMap<>(evidence);
    for (ServiceLink link : checked) {
      if (!link.path.witnessAnswers() && !link.path.peerAnswers()) {
        String word = weak.contains(link.name) ? "neighbour" : Reach.NONE.word();
        shown.computeIfPresent(link.name, (_, it) -> it.shownAs(word));
      }
    }
    return Collections.unmodifiableSortedMap(shown);
  }

  public List<Problem> problems() {
    return offSegment.addTo(problems, demotion.offSegment(), owners.owners());
  }

  public long deadlineNanos() {
    long next = unheard ? unheardNanos : Instants.NEVER;
    for (ServiceLink link : checked) {
      next = Instants.earlier(next, link.path.deadlineNanos());
    }
    return next;
  }
}
