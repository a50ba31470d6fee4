package dev.starling.core;

import dev.starling.core.json.JsonField;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a speaker's state, from which the status is built. Ages are in milliseconds before
 * {@code atNanos}.
 */
public record SpeakerStatus(
    String node,
    long atNanos,
    SpeakerState state,
    long stateAgeMillis,
    String why,
    boolean majority,
    int expected,
    boolean witnessed,
    LeaseStatus permit,
    @Nullable ViewStatus view,
    List<LinkStatus> links,
    List<IpStatus> ips,
    List<FlightRecord> failovers) {
  /** Returns a copy with these IPs. */
  public SpeakerStatus with(List<IpStatus> other) {
    return with(links, other);
  }

  private SpeakerStatus with(List<LinkStatus> otherLinks, List<IpStatus> otherIps) {
    return new SpeakerStatus(
        node,
        atNanos,
        state,
        stateAgeMillis,
        why,
        majority,
        expected,
        witnessed,
        permit,
        view,
        otherLinks,
        otherIps,
        failovers);
  }

  /**
   * Returns a copy with the reasons why links are not captured.
   *
   * @param obstacles by link name; empty for a link that has none
   */
  public SpeakerStatus explained(SortedMap<String, String> obstacles) {
    return with(links.stream().map(link -> link.explained(obstacles)).toList(), ips);
  }

  /** The lease; {@code remainingMillis} is -1 if it has no end, as in a view of one. */
  public record LeaseStatus(boolean held, long remainingMillis) {}

  /** The current view and its members, oldest first. */
  public record ViewStatus(String epoch, long ageMillis, List<MemberStatus> members) {}

  /**
   * A member as it described itself.
   *
   * @param known false until its first description in this view has arrived
   * @param voteOnly whether it only counts for the quorum
   */
  public record MemberStatus(
      String node,
      String member,
      boolean self,
      boolean known,
      boolean settled,
      boolean draining,
      SortedSet<String> usableLinks,
      @JsonField.OmitEmpty boolean voteOnly) {
    /** A member that may own IPs. */
    public MemberStatus(
        String node,
        String member,
        boolean self,
        boolean known,
        boolean settled,
        boolean draining,
        SortedSet<String> usableLinks) {
      this(node, member, self, known, settled, draining, usableLinks, /* voteOnly= */ false);
    }
  }

  /**
   * A link as the watcher last saw it.
   *
   * @param mac null while the link is absent
   * @param witness whether the link has a witness to probe
   * @param obstacle why the link is not captured although it is up, or empty
   */
  public record LinkStatus(
      String name,
      boolean present,
      boolean up,
      boolean carrier,
      boolean usable,
      @Nullable String mac,
      int index,
      boolean witness,
      String obstacle) {
    private LinkStatus explained(SortedMap<String, String> obstacles) {
      String why = obstacles.getOrDefault(name, "");
      return new LinkStatus(name, present, up, carrier, usable, mac, index, witness, why);
    }
  }

  /**
   * One service IP.
   *
   * @param owner its owner in this view, or null
   * @param owned whether this speaker is the owner
   * @param answering whether this speaker answers for it now, which needs a valid lease
   * @param silence why it has no owner in this view, or why this speaker owns it and does not
   *     answer; or null
   * @param candidates the nodes that passed the election's filters, best first
   * @param excluded the other nodes, each with the reason
   * @param sinceMillis how long it has had this owner, or has been without one
   */
  public record IpStatus(
      String ip,
      String service,
      String policy,
      @Nullable String owner,
      boolean owned,
      boolean answering,
      @Nullable Silence silence,
      List<String> candidates,
      SortedMap<String, String> excluded,
      SortedSet<String> links,
      long sinceMillis) {}
}
