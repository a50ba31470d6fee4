package dev.starling.core.absence.primary;

import dev.starling.core.absence.primary.edge.DemotionNotice;
import dev.starling.core.absence.primary.probe.PrimaryHostProbe;
import dev.starling.core.absence.primary.protocol.KnownHost;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.ReplicaReport;
import dev.starling.core.absence.primary.protocol.Role;
import dev.starling.election.ServiceIp;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What this speaker knows of one other host's primaries and standbys. The reports outlast the
 * host's membership.
 *
 * <p>When n1 leaves the view, the member table forgets its fields. But whether n2 may be promoted
 * depends on just those: if n1 was the primary, it may still accept writes. Without this record n2
 * would forget that, and be promoted beside it. So n1 counts as missing, with its last report,
 * until it confirms its demotion, is fenced, or the operator dismisses it ({@link #contact}). Each
 * of those ends when n1 joins again, since it may then be promoted again.
 *
 * <p>The class also finds the peer's entry for a service when the two settings files list different
 * IPs; see {@code PrimarySimTest.renumberingOneHostAtATimeGivesNoSecondPrimary}.
 */
final class KnownPeer {
  /** Where the files differ, a peer has several entries for one service. The gravest counts. */
  private static final Comparator<Declared> GRAVITY =
      Comparator.comparing((Declared it) -> it.report().isActive())
          .thenComparingLong(it -> it.report().served().number())
          .thenComparing(Declared::candidate);

  final String node;
  final PrimaryHostProbe probe;

  private boolean member;
  private boolean described;
  private boolean votesOnly;
  private long leftNanos;

  /** Null until the host has been a member. */
  private @Nullable PrimaryField field;

  /** The entries of {@link #field}, and the earlier ones that a partial field lacks. */
  private Map<ServiceIp, Declared> entries = Map.of();

  /** The IPs of each service of the host, by its {@link PrimaryField#key}. */
  private Map<Integer, List<ServiceIp>> services = Map.of();

  /** Whether this host's settings name it. */
  private boolean listed;

  private boolean dismissed;
  private boolean fenced;

  /** The IPs whose demotion the host has confirmed since it left. */
  private final Set<ServiceIp> confirmed = new HashSet<>();

  KnownPeer(String node, PrimaryHostProbe probe, long nowNanos) {
    this.node = node;
    this.probe = probe;
    leftNanos = nowNanos;
  }

  /** Records that the host is a member whose fields have yet to arrive. */
  void joins() {
    member = true;
    described = false;
    dismissed = false;
    fenced = false;
    confirmed.clear();
  }

  void declares(PrimaryField next, boolean isVoter) {
    described = true;
    votesOnly = isVoter;
    if (!next.equals(field)) {
      field = next;
      entries = new HashMap<>(next.partial() ? entries : Map.of());
      entries.putAll(next.entries());
      services = new HashMap<>(next.partial() ? services : Map.of());
      services.putAll(
          next.services().keySet().stream()
              .sorted()
              .collect(Collectors.groupingBy(ip -> next.services().getOrDefault(ip, 0))));
    }
  }

  void setListed(boolean is) {
    listed = is;
  }

  boolean isListed() {
    return listed;
  }

  void leaves(long nowNanos) {
    leftNanos = member ? nowNanos : leftNanos;
    member = false;
  }

  boolean isMember() {
    return member;
  }

  long leftNanos() {
    return leftNanos;
  }

  /** Whether the host is a member on which the demotion of any service has failed. */
  boolean isUndemoted() {
    return currentField().entries().values().stream()
        .anyMatch(it -> it.report().role() == Role.UNDEMOTED);
  }

  boolean isDismissed() {
    return dismissed;
  }

  /** Sets whether the operator vouches that the host serves nothing. */
  void setDismissed(boolean is) {
    dismissed = is && !member;
  }

  void fenced() {
    fenced = !member;
  }

  /** Returns the field of a member; that of any other host is empty. */
  PrimaryField currentField() {
    return member && described && field != null ? field : PrimaryField.NONE;
  }

  /** Whether the host is a member that has declared all its IPs. */
  boolean isFullyKnown() {
    return member && described && !currentField().partial();
  }

  /** Takes the message of an echo, and returns whether it confirms a demotion of this host. */
  boolean recordNotice(long message) {
    boolean any = false;
    for (var each : entries.entrySet()) {
      ReplicaReport report = each.getValue().report();
      if (!member
          && report.isActive()
          && DemotionNotice.of(report.token(), each.getKey()) == message) {
        any |= confirmed.add(each.getKey());
      }
    }
    return any;
  }

  /** Returns the host's IPs of the service with this key. */
  List<ServiceIp> ipsOf(int key) {
    return services.getOrDefault(key, List.of());
  }

  /**
   * Returns the IPs under which the host reports on a service. While an operator renumbers the
   * service, the two files have no IP in common, and still mean one database.
   */
  private List<ServiceIp> ipsOf(Replica replica) {
    List<ServiceIp> named = replica.isWhole() ? ipsOf(replica.key()) : List.of();
    boolean shared =
        replica.ips().stream().anyMatch(ip -> entries.getOrDefault(ip, Declared.NONE).candidate());
    return named.isEmpty() || shared ? replica.ips() : named;
  }

  /** Returns where the host is, as far as this service is concerned. */
  Contact contact(Replica replica) {
    List<ServiceIp> ips = ipsOf(replica);
    if (member) {
      boolean reported =
          isFullyKnown() || ips.stream().anyMatch(currentField().entries()::containsKey);
      return reported ? Contact.MEMBER : Contact.JOINING;
    }
    if (dismissed) {
      return Contact.DISMISSED;
    }
    return fenced || ips.stream().anyMatch(confirmed::contains) ? Contact.STOPPED : Contact.MISSING;
  }

  /** Returns the host's last entry for a service, or null if it is unknown. */
  @Nullable Declared declared(Replica replica) {
    Declared last = lastEntry(replica);
    return last == null || described ? last : last.afterReturn();
  }

  private @Nullable Declared lastEntry(Replica replica) {
    List<ServiceIp> ips = ipsOf(replica);
    Declared gravest = null;
    for (ServiceIp ip : ips) {
      Declared entry = entries.get(ip);
      if (entry != null && (gravest == null || GRAVITY.compare(entry, gravest) > 0)) {
        gravest = entry;
      }
    }
    return gravest == null && field != null && !field.partial() ? Declared.NONE : gravest;
  }

  /** Whether the host is a member that may be a primary, and differs in having a fence command. */
  boolean differsInFence(boolean ownFences) {
    PrimaryField current = currentField();
    return current.fences() != ownFences
        && current.entries().values().stream().anyMatch(Declared::candidate);
  }

  boolean votesOnly() {
    return votesOnly;
  }

  /** A host that was never heard is assumed to have the same settings as this one. */
  KnownHost.Setup setup(boolean ownFences) {
    boolean fences = field == null ? ownFences : field.fences();
    return new KnownHost.Setup(listed, probe.isObservable(), fences);
  }
}
