package dev.starling.core.ownership.ledger;

import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The one memory of who has had each IP. It outlasts the times in which an IP has no owner.
 *
 * <p>The last winner is not always the node that served. Suppose that n2 is cut off for a while.
 * Its elections then name owners that no client has used. So the ledger keeps three things apart:
 * who was elected, who is known to have served, and whose announcement the clients follow.
 *
 * <p>The claim rules read it to fence the node that may still answer, and to let the node that
 * really served resume first. The restart grace reads it to know whose IPs to keep. Without it, IPs
 * would move after each short disturbance, or a proxy would answer for the wrong node.
 * LastOwnerSimTest shows such cases.
 */
public final class OwnerLedger {
  private static final class Entry {
    /** The owner by the last election that had one. */
    @Nullable String elected;

    /**
     * The same, but without the peers that won while this speaker was disturbed. They may never
     * have served.
     */
    @Nullable String served;

    /** The member that clients send to. */
    @Nullable String announced;

    /** Whether another member has announced the IP after the election of its owner. */
    boolean overtaken;

    /** The owner before this speaker restarted. */
    @Nullable String stored;

    /** The owner before {@link #elected}, for the log. */
    @Nullable String replaced;
  }

  private static final Entry UNKNOWN = new Entry();

  private final Map<ServiceIp, Entry> entries = new HashMap<>();
  private Map<ServiceIp, String> gained = Map.of();
  private final Set<ServiceIp> reinstated = new HashSet<>();
  private boolean wasUndisturbed;

  /** Whether every owner counts as having served, so that the end of a disturbance adds nothing. */
  private boolean allServed;

  OwnerLedger() {}

  private Entry entry(ServiceIp ip) {
    allServed = false;
    return entries.computeIfAbsent(ip, _ -> new Entry());
  }

  void elected(Evidence.Elected election) {
    reinstated.clear();
    allServed = false;
    gained = election.gained();
    gained.forEach(
        (ip, owner) -> {
          Entry entry = entry(ip);
          entry.replaced = entry.elected;
          entry.elected = owner;
          entry.overtaken = false;
          entry.announced = owner.equals(election.self()) ? owner : entry.announced;
        });
    // A restart of the last owner must not make a peer answer for an IP that is vacant on purpose.
    for (ServiceIp ip : election.vacant()) {
      String announcer = announcer(ip);
      entries.remove(ip);
      announced(ip, announcer);
    }
  }

  void served(Evidence.Stepped step) {
    boolean all = step.undisturbed() && !wasUndisturbed && !allServed;
    for (var each : (all ? step.owners() : gained).entrySet()) {
      if (step.undisturbed()
          || (each.getValue().equals(step.leased())
              && !step.provisional().contains(each.getKey()))) {
        entry(each.getKey()).served = each.getValue();
      }
    }
    allServed |= all;
    wasUndisturbed = step.undisturbed();
    gained = Map.of();
  }

  void announced(ServiceIp ip, @Nullable String member) {
    Entry entry = entry(ip);
    entry.announced = member;
    entry.overtaken = member != null && !member.equals(entry.elected);
    entry.served = member == null || entry.overtaken ? entry.served : member;
  }

  /**
   * Whether the member's announcement of the IP is known, so that another one would add nothing.
   */
  public boolean hasAnnounced(String member, ServiceIp ip) {
    Entry entry = entries.getOrDefault(ip, UNKNOWN);
    return member.equals(entry.announced) && member.equals(entry.served) && !entry.overtaken;
  }

  /** Whether the segment shows a move that this speaker's election has missed. */
  public boolean isOvertaken(ServiceIp ip) {
    return entries.getOrDefault(ip, UNKNOWN).overtaken;
  }

  void servedByAnnouncer(ServiceIp ip) {
    entry(ip).served = announcer(ip);
  }

  void announcedOutside(ServiceIp ip, String node, boolean vacant) {
    Entry entry = entry(ip);
    entry.announced = node;
    entry.served = vacant ? node : entry.served;
  }

  void servedBy(ServiceIp ip, String node) {
    entry(ip).served = node;
  }

  void restore(String node, List<ServiceIp> ips) {
    ips.forEach(ip -> entry(ip).stored = node);
  }

  void reinstate(Set<ServiceIp> ips) {
    reinstated.addAll(ips);
  }

  /** Returns the node that a grace or a merge may let keep the IP. */
  public @Nullable String incumbent(ServiceIp ip) {
    String elected = lastElected(ip);
    return elected == null || reinstated.contains(ip) ? lastOwner(ip) : elected;
  }

  void retain(Set<ServiceIp> planned) {
    entries.keySet().retainAll(planned);
  }

  /** Returns the node that may still answer for the IP, and so must be fenced. */
  public @Nullable String lastElected(ServiceIp ip) {
    return entries.getOrDefault(ip, UNKNOWN).elected;
  }

  /** Returns the node that should resume the IP after a disturbance. */
  public @Nullable String lastOwner(ServiceIp ip) {
    Entry entry = entries.getOrDefault(ip, UNKNOWN);
    return entry.served != null
        ? entry.served
        : entry.elected != null ? entry.elected : entry.stored;
  }

  /** Whether {@link #lastOwner} is known to have served. */
  public boolean isCertain(ServiceIp ip) {
    return entries.getOrDefault(ip, UNKNOWN).served != null;
  }

  public @Nullable String replaced(ServiceIp ip) {
    return entries.getOrDefault(ip, UNKNOWN).replaced;
  }

  public @Nullable String announcer(ServiceIp ip) {
    return entries.getOrDefault(ip, UNKNOWN).announced;
  }
}
