package dev.starling.core.cluster;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Description;
import dev.starling.core.PeerMessage;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.Protocol;
import dev.starling.election.NodeFacts;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members of the current view, their node names, and the last <i>description</i> that each one
 * sent: whether it has settled or drains, its links, and its extension fields.
 *
 * <p>Each speaker elects the owners for itself, from {@link #facts}. The speakers agree only if
 * their tables agree, but views and descriptions arrive in any order. This class has the rules that
 * make the order harmless:
 *
 * <ul>
 *   <li>n3's description may arrive before the view that admits n3. It is stored, or n3 would count
 *       as unsettled here until it repeats it.
 *   <li>A repeated or relayed description may overtake a later one. Only a higher sequence number
 *       replaces the stored one.
 *   <li>After a partition, what n3 said before it is out of date, as n3 may have lost a link or
 *       drained since. A merge therefore discards the other group's descriptions, also those that
 *       arrive late ({@link #install}).
 *   <li>A restarted speaker may join before a view has dropped its predecessor, so a node may have
 *       two members. The younger one counts.
 * </ul>
 *
 * <p>Without these rules two speakers would elect different owners for one IP. See {@code
 * MemberTableTest}. {@code NodeRecords} has what must outlast a view.
 */
public final class MemberTable {
  /** The most descriptions that are kept of speakers that are not in the view yet. */
  private static final int OUTSIDERS_MAX = 1024;

  /** The most past views that are remembered. */
  private static final int PAST_VIEWS_MAX = 16;

  private static final int SMALL_VIEW_PEERS = 4;

  private static final SortedMap<Integer, List<Byte>> NO_FIELDS = Collections.emptySortedMap();

  /** Facts about the members that each step reads several times, cached for one revision. */
  private record Summary(long revision, int confirmed, boolean allUseFields, List<String> tooOld) {}

  private record Declared(MemberId member, Protocol protocol) {}

  private final MemberId self;
  private final String selfNode;

  /**
   * The expected nodes and this one, by the hash of the name, which is all that a member's ID has.
   */
  private final SortedMap<Long, String> nodes = new TreeMap<>();

  private final SortedMap<MemberId, PeerMessage.Described> descriptions = new TreeMap<>();

  /** For each member that a merge has brought, that view's number. Older descriptions are void. */
  private final SortedMap<MemberId, Long> mergeSequences = new TreeMap<>();

  /** The views that have ended, newest first. A late hello from one is no sign of another group. */
  private final Deque<ViewId> pastViews = new ArrayDeque<>();

  private final SortedMap<MemberId, SortedMap<Integer, List<Byte>>> fields = new TreeMap<>();

  /** The last speaker of each expected node that has described itself, in any view. */
  private final SortedMap<Long, Declared> declared = new TreeMap<>();

  private List<MemberId> others = List.of();
  private int expectedMembers;
  private boolean selfVotesOnly;
  private long revision;
  private long fieldsRevision;
  private Summary summary =
      new Summary(-1, /* confirmed= */ 0, /* allUseFields= */ false, List.of());
  private @Nullable View view;
  private @Nullable MemberTable previous;

  public MemberTable(MemberId self, String selfNode) {
    this.self = self;
    this.selfNode = selfNode;
    nodes.put(self.node(), selfNode);
  }

  /** Returns a counter that grows when the view, the nodes or a description changes. */
  public long revision() {
    return revision;
  }

  /**
   * Sets the nodes of the plan. A member on any other node counts for no quorum, and owns no IP.
   */
  public void expect(SortedSet<String> expected) {
    revision++;
    fieldsRevision++;
    nodes.clear();
    nodes.put(self.node(), selfNode);
    expected.forEach(node -> nodes.put(MemberId.hash(node), node));
    declared.keySet().retainAll(nodes.keySet());
    countExpected();
  }

  /** Records this node's setting {@code voteOnly}, which only a restart changes. */
  public void setVoteOnly(boolean voteOnly) {
    selfVotesOnly = voteOnly;
  }

  /** Whether the member has declared that it only counts for the quorum. */
  public boolean votesOnly(MemberId member) {
    return member.equals(self)
        ? selfVotesOnly
        : fields.getOrDefault(member, NO_FIELDS).containsKey(FieldCodec.VOTE_ONLY);
  }

  /** Whether this node, or the node of another member, only counts for the quorum. */
  public boolean votesOnly(String node) {
    if (node.equals(selfNode)) {
      return selfVotesOnly;
    }
    long hash = MemberId.hash(node);
    // Of two members on one node the younger counts, as in facts().
    for (MemberId member : others.reversed()) {
      if (member.node() == hash) {
        return votesOnly(member);
      }
    }
    return false;
  }

  /**
   * Whether this node and a peer should have the same services. A voter's file has none, so a
   * comparison with it would report every setting as a mistake.
   */
  public boolean sharesServicesWith(String peer) {
    return !selfVotesOnly && !votesOnly(peer);
  }

  /** Returns the name of the member's node, or null if that node is not expected. */
  public @Nullable String nodeOf(MemberId member) {
    return nodes.get(member.node());
  }

  /** Returns the name of the member's node, or the member's ID if the node is not expected. */
  public String nameOf(MemberId member) {
    String node = nodeOf(member);
    return node == null ? member.toString() : node;
  }

  public @Nullable View view() {
    return view;
  }

  public List<MemberId> members() {
    return view == null ? List.of() : view.members();
  }

  public List<MemberId> others() {
    return others;
  }

  /** Returns how many expected nodes have a member. */
  public int expectedMembers() {
    return expectedMembers;
  }

  private void countExpected() {
    expectedMembers =
        (int) members().stream().map(this::nodeOf).filter(n -> n != null).distinct().count();
  }

  /** Returns how many expected nodes have a member that has described itself in this view. */
  public int confirmedMembers() {
    return summary().confirmed;
  }

  private Summary summary() {
    if (summary.revision != revision) {
      summary =
          new Summary(
              revision,
              countConfirmed(),
              others.stream().allMatch(this::takesFields),
              nodesBelow(Protocol.OLDEST));
    }
    return summary;
  }

  private int countConfirmed() {
    View current = view;
    if (current == null) {
      return 0;
    }
    return (int)
        current.members().stream()
            .filter(member -> member.equals(self) || describedIn(member, current.id()))
            .map(this::nodeOf)
            .filter(name -> name != null)
            .distinct()
            .count();
  }

  /** Returns the other members that have not described themselves in the current view. */
  public List<MemberId> unconfirmed() {
    View current = view;
    return current == null
        ? List.of()
        : others().stream().filter(it -> !describedIn(it, current.id())).toList();
  }

  /** Returns the descriptions of new members that have overtaken the current view. */
  SortedMap<MemberId, PeerMessage.Described> earlyDescriptions() {
    var early = new TreeMap<>(descriptions);
    previous().members().forEach(early::remove);
    unconfirmed().forEach(early::remove);
    return early;
  }

  private boolean describedIn(MemberId member, ViewId id) {
    PeerMessage.Described last = descriptions.get(member);
    return last != null && last.view().equals(id);
  }

  /** Whether each of these nodes has a member. */
  public boolean covers(SortedSet<String> expected) {
    return members().stream().map(this::nameOf).toList().containsAll(expected);
  }

  /**
   * Installs the view and forgets the members that have left. A merge also discards the
   * descriptions of the other group's members, which date from before the partition.
   *
   * @return whether this speaker has lost a merge and must settle again: the owners of another
   *     group keep their IPs, or this speaker has merged without most of its own group
   */
  public boolean install(View next) {
    previous = copy();
    boolean lost = false;
    boolean partial = next.isMerge() && !next.members().containsAll(members());
    if (next.isMerge()) {
      var merge = new Merge(members(), next);
      List<MemberId> staying = merge.stayingGroup();
      lost = !staying.contains(self) || (partial && merge.leavesOwnGroupBehind(nodes.keySet()));
      for (MemberId member : next.members()) {
        if (lost || !staying.contains(member)) {
          mergeSequences.put(member, next.id().sequence());
        }
      }
      descriptions
          .entrySet()
          .removeIf(entry -> isOutdated(entry.getKey(), entry.getValue().view()));
      fields.keySet().retainAll(descriptions.keySet());
    }
    descriptions.keySet().retainAll(next.members());
    mergeSequences.keySet().retainAll(next.members());
    fields.keySet().retainAll(next.members());
    revision++;
    fieldsRevision++;
    // Remember the old view as ended, unless this merge has reached only some of its members, as
    // under packet loss. The rest continue in it, with valid leases, until the next merge.
    if (view != null && !partial) {
      pastViews.addFirst(view.id());
      while (pastViews.size() > PAST_VIEWS_MAX) {
        pastViews.removeLast();
      }
    }
    view = next;
    others = members().stream().filter(member -> !member.equals(self)).toList();
    countExpected();
    return lost;
  }

  private MemberTable copy() {
    var copy = new MemberTable(self, selfNode);
    copy.nodes.putAll(nodes);
    copy.descriptions.putAll(descriptions);
    copy.fields.putAll(fields);
    copy.others = others;
    copy.expectedMembers = expectedMembers;
    copy.view = view;
    return copy;
  }

  /** Returns the table as it was just before the current view, with the members that have left. */
  public MemberTable previous() {
    return Objects.requireNonNull(previous, "no view is installed");
  }

  /**
   * Stores a description if it is newer than the member's last one. That of a speaker outside the
   * view is stored too, because this speaker may not have installed their common view yet.
   *
   * @return whether the description was stored
   */
  boolean describe(MemberId member, PeerMessage.Described message) {
    PeerMessage.Described last = descriptions.get(member);
    boolean outsider = !members().contains(member);
    if (isOutdated(member, message.view())
        || (last != null && last.sequence() >= message.sequence())
        || (outsider && descriptions.size() >= members().size() + OUTSIDERS_MAX)) {
      return false;
    }
    descriptions.put(member, message);
    revision++;
    if (nodeOf(member) != null) {
      declared.put(member.node(), new Declared(member, Protocol.of(message.protocol())));
    }
    return true;
  }

  /**
   * Stores a description with its extension fields. The fields outlast a later description without
   * any, which a member sends while it does not know the protocol of a new member.
   */
  void describe(MemberId member, PeerMessage.Extended message) {
    if (describe(member, message.described()) && !message.fields().equals(fields.get(member))) {
      fields.put(member, message.fields());
      fieldsRevision++;
    }
  }

  /** Returns the other nodes whose extension fields have arrived. */
  public Set<String> nodesWithFields() {
    // Any description with fields has the link reports, so that field stands for all.
    return field(FieldCodec.LINK_REPORTS).keySet();
  }

  /** Returns a counter that grows when a result of {@link #field} may change. */
  long fieldsRevision() {
    return fieldsRevision;
  }

  /** Returns one field of each other node, for {@link PeerField}. */
  SortedMap<String, List<Byte>> field(int type) {
    SortedMap<String, List<Byte>> byNode = new TreeMap<>();
    for (MemberId member : others()) {
      String node = nodeOf(member);
      if (node != null && !node.equals(selfNode)) {
        // Of two members on one node the younger counts, as in facts().
        byNode.compute(node, (_, _) -> fields.getOrDefault(member, NO_FIELDS).get(type));
      }
    }
    return byNode;
  }

  /**
   * Whether every other member is known to speak a supported protocol. That knowledge outlasts a
   * merge, because peers would rank a speaker without fields as healthy and stable while one member
   * is late.
   */
  public boolean allUseFields() {
    return summary().allUseFields;
  }

  /** Whether the fields of all peers have arrived. */
  public boolean hasAllFields() {
    return fields.keySet().containsAll(others());
  }

  /** Whether this member's fields have arrived. */
  public boolean hasFields(MemberId member) {
    return fields.containsKey(member);
  }

  /**
   * Whether a member may get fields. In a large view it may before it has described itself, because
   * one round of descriptions without fields would double the cost of each join.
   */
  private boolean takesFields(MemberId member) {
    Protocol protocol = protocolOf(member);
    return protocol == null
        ? isLarge() && !mergeSequences.containsKey(member)
        : protocol.isAtLeast(Protocol.OLDEST);
  }

  /** Whether messages between all members cost enough to make them late. */
  public boolean isLarge() {
    return others.size() > SMALL_VIEW_PEERS;
  }

  /** Returns the MAC addresses of the other members' links. */
  public SortedMap<String, SortedSet<MacAddress>> macsByNode() {
    SortedMap<String, SortedSet<MacAddress>> macs = new TreeMap<>();
    for (MemberId member : others()) {
      PeerMessage.Described last = descriptions.get(member);
      if (last != null) {
        SortedSet<MacAddress> links = new TreeSet<>(last.macs());
        links.removeIf(mac -> !mac.isUnicast());
        macs.put(nameOf(member), links);
      }
    }
    return macs;
  }

  /** Returns the other member that has a link with this MAC address, or null. */
  public @Nullable MemberId memberWithMac(String mac) {
    Optional<MacAddress> address = MacAddress.parse(mac).filter(MacAddress::isUnicast);
    for (MemberId member : others()) {
      PeerMessage.Described last = descriptions.get(member);
      if (address.isPresent() && last != null && last.macs().contains(address.get())) {
        return member;
      }
    }
    return null;
  }

  /** Returns the node name of {@link #memberWithMac}, or an empty string. */
  public String nodeWithMac(String mac) {
    MemberId member = memberWithMac(mac);
    return member == null ? "" : nameOf(member);
  }

  /** Whether another member has settled, and reports that the group has finished forming. */
  public boolean isEstablished() {
    for (MemberId member : others()) {
      PeerMessage.Described last = descriptions.get(member);
      if (last != null && last.established() && last.description().settled()) {
        return true;
      }
    }
    return false;
  }

  /* Whether a description dates from before the member's merge. It may arrive after the merge. */
  private boolean isOutdated(MemberId member, ViewId describedIn) {
    Long mergedIn = mergeSequences.get(member);
    return mergedIn != null && describedIn.sequence() < mergedIn;
  }

  /** Whether the member is in the view, and its stored description has this sequence number. */
  boolean hasApplied(MemberId member, long sequence) {
    PeerMessage.Described last = descriptions.get(member);
    return last != null && last.sequence() == sequence && members().contains(member);
  }

  /**
   * Returns the member's last description; until one arrives, that of a speaker that owns nothing.
   */
  public Description descriptionOf(MemberId member) {
    PeerMessage.Described last = descriptions.get(member);
    return last == null ? Description.UNKNOWN : last.description();
  }

  /** Whether a description of the member is stored. */
  public boolean knows(MemberId member) {
    return descriptions.containsKey(member);
  }

  public boolean knowsAll() {
    return descriptions.keySet().containsAll(others());
  }

  /** Returns null until the member has described itself. The answer outlasts a merge. */
  private @Nullable Protocol protocolOf(MemberId member) {
    PeerMessage.Described last = descriptions.get(member);
    if (last != null) {
      return Protocol.of(last.protocol());
    }
    Declared earlier = declared.get(member.node());
    return earlier != null && earlier.member.equals(member) ? earlier.protocol : null;
  }

  /** Whether the member is known to speak at least {@code protocol}. */
  public boolean speaks(MemberId member, Protocol protocol) {
    Protocol spoken = isSelf(member) ? Protocol.CURRENT : protocolOf(member);
    return spoken != null && spoken.isAtLeast(protocol);
  }

  /** Returns the nodes whose member is known to speak an older protocol than this one, sorted. */
  public List<String> nodesBelow(Protocol protocol) {
    return others.stream()
        .filter(member -> protocolOf(member) != null && !speaks(member, protocol))
        .map(this::nameOf)
        .sorted()
        .toList();
  }

  /** Returns the nodes whose release this build does not support. */
  public List<String> tooOld() {
    return summary().tooOld;
  }

  /**
   * Whether this speaker is the first member of the view, ignoring the nodes {@code passedOver}.
   */
  public boolean isOldest(Set<String> passedOver) {
    for (MemberId member : members()) {
      if (!passedOver.contains(nameOf(member))) {
        return member.equals(self);
      }
    }
    return false;
  }

  public boolean isSelf(MemberId member) {
    return member.equals(self);
  }

  /**
   * Whether the view {@code id} has ended: this speaker was in it, and each of its other members
   * has moved on to the next view, left or been evicted.
   */
  boolean isPast(ViewId id) {
    return pastViews.contains(id);
  }

  /** Whether a speaker outside the view belongs to an expected node, and its view has not ended. */
  public boolean mayMerge(Membership.Outsider outsider) {
    return view != null && nodeOf(outsider.member()) != null && !isPast(outsider.view());
  }

  /** Whether another member is about to leave. */
  public boolean isAnyPeerDraining() {
    return others().stream().anyMatch(member -> descriptionOf(member).draining());
  }

  /** Whether a younger member has the same node as this speaker. */
  public boolean isReplaced() {
    MemberId youngest = self;
    for (MemberId member : members()) {
      if (member.node() == self.node()) {
        youngest = member;
      }
    }
    return !youngest.equals(self);
  }

  /** Returns each node's facts for the election. Of two members on one node, the younger counts. */
  public SortedMap<String, NodeFacts> facts(Description own) {
    SortedMap<String, NodeFacts> facts = new TreeMap<>();
    for (MemberId member : members()) {
      String node = nodeOf(member);
      if (node != null) {
        Description of = member.equals(self) ? own : descriptionOf(member);
        facts.put(
            node,
            new NodeFacts(
                node,
                true,
                of.settled(),
                of.draining(),
                of.usableLinks(),
                of.lastResortFor(),
                votesOnly(member)));
      }
    }
    return facts;
  }

  /** Returns all nodes that may appear in an election. */
  public Collection<String> knownNodes() {
    return Collections.unmodifiableCollection(nodes.values());
  }

  public List<String> names(Collection<MemberId> of) {
    List<String> names = new ArrayList<>();
    of.forEach(member -> names.add(nameOf(member)));
    return names;
  }
}
