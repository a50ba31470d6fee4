package dev.starling.core.ownership.damping;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.damping.DampingField.Count;
import dev.starling.core.ownership.placement.Damped;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The speaker's part for {@code failbackDamping}: it keeps a node that fails again and again from
 * taking its IPs back each time.
 *
 * <p>Suppose that n1 reboots in a loop, or that its application flaps. Without damping, its IPs
 * would move twice in each round, and break connections each time. This part counts the failures
 * that have moved an IP or a share of a balanced one. It then tells {@link Placement} for which
 * services this node must rank behind their owners, for a growing delay. A damped node still takes
 * over at once from an owner that fails. Drains and planned restarts do not count. DampingSimTest
 * shows all of that.
 */
public final class FailbackDamping implements ElectionPart, FieldSource {
  private final String node;
  private final StepContext step;
  private final MemberTable members;
  private final LocalMemberState local;
  private final OwnerTable table;
  private final Placement placement;
  private final Predicate<String> restarting;
  private final Supplier<Shares> shares;
  private final OwnFailures own;
  private final LinkFailures links;
  private final PeerFailures peers;
  private final PeerFields fields = new PeerFields();
  private final DampingLog log = new DampingLog();

  private Map<ServiceIp, String> owners = Map.of();
  private Standings standings = Standings.NONE;
  private Set<ServiceIp> ownShares = Set.of();
  private boolean enabled;
  private boolean hasChecks;
  private boolean fit;
  private boolean draining;
  private long membersRevision = -1;
  private long deadlineNanos = Instants.NEVER;
  private boolean countsAreStale;
  private boolean fieldIsStale;

  private Count count = Count.NONE;
  private List<OwnFailures.Entry> ownDelays = List.of();
  private List<FailbackDelay> delays = List.of();
  private @Nullable List<Byte> field;

  /**
   * Creates the part, turned off.
   *
   * @param restarting tests whether a peer has announced its restart
   */
  public FailbackDamping(
      StepContext step,
      LocalNode self,
      OwnerTable table,
      Placement placement,
      Predicate<String> restarting,
      Supplier<Shares> shares) {
    this.shares = shares;
    this.step = step;
    node = step.node();
    members = self.members();
    local = self.own();
    this.table = table;
    this.placement = placement;
    this.restarting = restarting;
    own = new OwnFailures(node);
    links = new LinkFailures(node);
    peers = new PeerFailures(node);
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(
        Event.DampingConfigured.class,
        (it, _, _) -> {
          fieldIsStale |= it.enabled() != enabled;
          enabled = it.enabled();
        });
    on.change(
        Event.PlanChanged.class,
        (it, _, _) -> {
          hasChecks = it.fromFile();
          countsAreStale = true;
        });
    on.change(Event.OutsiderHeard.class, (it, _, _) -> peers.heard(it.outsider().member()));
    on.change(
        Event.ViewInstalled.class,
        (it, now, _) -> {
          if (enabled) {
            viewInstalled(it.view(), now);
          }
        });
  }

  private void viewInstalled(View view, long nowNanos) {
    view.members().forEach(peers::heard);
    Map<String, MemberId> next = youngest(view.members());
    MemberTable before = members.previous();
    youngest(before.members())
        .forEach(
            (peer, member) -> {
              if (member.equals(next.get(peer))) {
                return;
              }
              if (before.descriptionOf(member).draining() || restarting.test(peer)) {
                peers.forget(peer);
              } else {
                peers.left(
                    peer,
                    member,
                    fields.countOf(peer),
                    table.owners(),
                    shares.get().peers().test(peer),
                    nowNanos);
              }
            });
    peers.retain(new HashSet<>(members.knownNodes()), nowNanos);
    // Each view has a new description, so the reports change at no cost now.
    fieldIsStale = true;
  }

  /** Returns the member that counts for each other node. */
  private Map<String, MemberId> youngest(List<MemberId> all) {
    Map<String, MemberId> byNode = new HashMap<>();
    all.forEach(member -> byNode.put(members.nameOf(member), member));
    byNode.remove(node);
    return byNode;
  }

  /** Whether the peers have told this node of its failures, so that it may take IPs. */
  public boolean knowsPeers() {
    return !enabled || members.hasAllFields();
  }

  /**
   * Takes the description that is about to be sent, before {@link Placement} does.
   *
   * @param mayClaim false while the speaker is isolated or yields to another group
   */
  public void describe(Description wanted, boolean mayClaim, long nowNanos, StepEffects out) {
    if (membersRevision != members.revision()) {
      membersRevision = members.revision();
      readPeers(nowNanos);
    }
    LinkFailures.Change change = links.describe(wanted, this::neededLinks, owners, nowNanos);
    own.linksChanged(change);
    boolean hasLink = !wanted.usableLinks().isEmpty();
    peers.observe(hasLink, mayClaim, nowNanos);
    boolean wasFit = fit;
    fit = wanted.settled() && !wanted.draining() && hasLink && mayClaim && step.hasLease();
    countsAreStale |= fit != wasFit || change != LinkFailures.Change.NONE;
    countsAreStale |= draining != wanted.draining();
    draining = wanted.draining();
    refresh(nowNanos, out);
  }

  private Set<String> neededLinks() {
    Plan plan = step.plan();
    return plan == null ? Set.of() : plan.links();
  }

  private void readPeers(long nowNanos) {
    if (fields.update(members, nowNanos)) {
      fields.reportsAbout(MemberId.hash(node)).forEach(told -> own.adopt(told, nowNanos));
      countsAreStale = true;
    }
    if (peers.awaitsTakeover()) {
      youngest(members.others())
          .forEach(
              (peer, member) -> {
                if (members.descriptionOf(member).settled()) {
                  peers.returned(peer);
                }
              });
    }
  }

  /** Follows an election, before {@link Placement} does. */
  @SuppressWarnings("ReferenceEquality") // called in each step, and there may be thousands of IPs
  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    Map<ServiceIp, String> before = owners;
    owners = table.owners();
    countsAreStale |= standings != table.standings();
    standings = table.standings();
    Shares now = shares.get();
    Set<ServiceIp> shared = ownShares;
    ownShares = now.own();
    if (enabled && fit) {
      fieldIsStale |= peers.countTakeovers(owners, nowNanos);
      fieldIsStale |= peers.countTakenShares(now, nowNanos);
      if (hasChecks && shared != ownShares) {
        shared.stream()
            .filter(ip -> !ownShares.contains(ip))
            .forEach(ip -> countFailedCheck(ip, node));
      }
      if (hasChecks && owners != before) {
        before.forEach(this::countFailedCheck);
      }
    }
    if (links.pollMovedIp(owners, local.unacknowledged() == 0, nowNanos)) {
      own.linkFailed();
      countsAreStale = true;
    }
    refresh(nowNanos, out);
  }

  private void countFailedCheck(ServiceIp ip, String previous) {
    if (previous.equals(node) && !owners.getOrDefault(ip, node).equals(node) && !isHealthy(ip)) {
      ServicePlan service = table.serviceOf(ip);
      if (service != null) {
        own.checkFailed(service.name(), ip);
        countsAreStale = true;
      }
    }
  }

  /** Goes by the declared health, as the peers do. */
  private boolean isHealthy(ServiceIp ip) {
    return standings.health(node, ip) == ServiceHealth.HEALTHY;
  }

  private void refresh(long nowNanos, StepEffects out) {
    if (!countsAreStale && !fieldIsStale && !Instants.hasCome(deadlineNanos(), nowNanos)) {
      return;
    }
    if (!enabled || draining) {
      own.clear();
    }
    own.retain(this::isPlanned);
    own.update(fit, this::isHealthy, placement.isFailbackPaused(), nowNanos);
    deadlineNanos = own.deadlineNanos();
    List<OwnFailures.Entry> next = own.delays();
    if (fieldIsStale || !next.equals(ownDelays) || !own.count().equals(count)) {
      count = own.count();
      ownDelays = next;
      declare(nowNanos);
    }
    List<FailbackDelay> all = new ArrayList<>();
    ownDelays.forEach(entry -> all.add(entry.delay()));
    log.update(all).forEach(out::note);
    all.addAll(fields.delays(table::serviceOf));
    delays = List.copyOf(all);
    countsAreStale = false;
    fieldIsStale = false;
  }

  private boolean isPlanned(String service, ServiceIp ip) {
    ServicePlan planned = table.serviceOf(ip);
    return planned != null && planned.name().equals(service);
  }

  private void declare(long nowNanos) {
    Set<String> services = new HashSet<>();
    List<DampingField.Delay> declared = new ArrayList<>();
    for (OwnFailures.Entry entry : ownDelays) {
      FailbackDelay delay = entry.delay();
      services.add(delay.service());
      long left =
          Objects.requireNonNullElse(delay.leftMillis(nowNanos), (long) DampingField.Delay.UNFIT);
      declared.add(new DampingField.Delay(entry.ip(), delay.failures(), (int) left));
    }
    boolean whole = services.remove("");
    int failures = ownDelays.stream().mapToInt(entry -> entry.delay().failures()).sum();
    placement.damp(new Damped(whole, services, failures));
    Map<String, Count> counts = new HashMap<>();
    members.names(members.others()).forEach(peer -> counts.put(peer, fields.countOf(peer)));
    var next = new DampingField(count, declared, peers.reports(counts));
    field = !enabled || next.equals(DampingField.NONE) ? null : next.encode();
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.DAMPING, field);
  }

  /** Returns the delays in force on this node and on the other members. */
  public List<FailbackDelay> delays() {
    return delays;
  }

  @Override
  public long deadlineNanos() {
    return placement.isFailbackPaused() ? Instants.NEVER : deadlineNanos;
  }
}
