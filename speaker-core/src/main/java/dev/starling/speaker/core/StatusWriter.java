package dev.starling.speaker.core;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.explain.ElectionSnapshot;
import dev.starling.speaker.core.l2.LinkTable;
import dev.starling.speaker.core.ownership.Advertiser;
import dev.starling.speaker.core.ownership.OwnershipReconciler;
import dev.starling.speaker.core.time.Instants;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the speaker's state into the form that people and machines read. */
final class StatusWriter {
  private final String node;
  private final MemberTable memberTable;
  private final LocalMemberState own;
  private final OwnershipReconciler ownership;
  private final List<Advertiser> advertisers;

  StatusWriter(
      String node,
      MemberTable memberTable,
      LocalMemberState own,
      OwnershipReconciler ownership,
      List<Advertiser> advertisers) {
    this.node = node;
    this.memberTable = memberTable;
    this.own = own;
    this.ownership = ownership;
    this.advertisers = advertisers;
  }

  /** What the parts above do not hold. */
  record Inputs(QuorumStatus quorum, LinkTable links, long viewNanos, long permitUntilNanos) {}

  /**
   * The state of this moment. What costs time, the ranking of each IP, is done by whoever asks for
   * it, on any thread.
   */
  Supplier<SpeakerStatus> capture(StateClock clock, Inputs in, long nowNanos) {
    boolean endless = in.permitUntilNanos() == Long.MAX_VALUE;
    long left = endless ? -1 : Instants.millisBetween(nowNanos, in.permitUntilNanos());
    boolean held = endless || in.permitUntilNanos() - nowNanos > 0;
    SpeakerStatus head =
        new SpeakerStatus(
            node,
            nowNanos,
            clock.state(),
            clock.ageMillis(nowNanos),
            clock.why(),
            in.quorum().majority(),
            in.quorum().expected(),
            in.quorum().witnessed(),
            new SpeakerStatus.PermitStatus(held, endless ? -1 : Math.max(0, left)),
            view(in.viewNanos(), nowNanos),
            links(in.links()),
            List.of(),
            ownership.lastFailovers());
    Predicate<ServiceIp> advertised = _ -> false;
    SortedMap<ServiceIp, Silence> silences = new TreeMap<>();
    for (Advertiser advertiser : advertisers) {
      Advertiser.Status status = advertiser.status();
      advertised = advertised.or(status.advertised());
      silences.putAll(status.silences());
    }
    silences.putAll(ownership.silences());
    IpWriter ips =
        new IpWriter(
            node,
            ownership.table().outcome(),
            memberTable.facts(own.effective()),
            advertised,
            silences,
            in.quorum(),
            in.links().ipLinks());
    return () -> head.with(ips.write(held, nowNanos));
  }

  /** Returns the members that answer the messages of the overview. */
  static List<ElectionSnapshot.Reporter> reporters(MemberTable memberTable) {
    return memberTable.members().stream()
        .filter(each -> memberTable.isSelf(each) || memberTable.supports(each, Capability.REPORTS))
        .map(each -> new ElectionSnapshot.Reporter(each, memberTable.nameOf(each)))
        .toList();
  }

  static List<Capability.Support> capabilities(MemberTable memberTable) {
    return Stream.of(Capability.values())
        .map(each -> new Capability.Support(each, memberTable.nodesLacking(each)))
        .toList();
  }

  private SpeakerStatus.@Nullable ViewStatus view(long viewNanos, long nowNanos) {
    View view = memberTable.view();
    if (view == null) {
      return null;
    }
    List<SpeakerStatus.MemberStatus> members = new ArrayList<>();
    for (MemberId member : view.members()) {
      String name = memberTable.nameOf(member);
      boolean self = memberTable.isSelf(member);
      Description of = self ? own.wanted() : memberTable.descriptionOf(member);
      members.add(
          new SpeakerStatus.MemberStatus(
              name,
              member.toString(),
              self,
              self || memberTable.knows(member),
              of.settled(),
              of.draining(),
              of.usableLinks()));
    }
    return new SpeakerStatus.ViewStatus(
        view.id().toString(), Instants.millisBetween(viewNanos, nowNanos), members);
  }

  private static List<SpeakerStatus.LinkStatus> links(LinkTable links) {
    return links.all().stream()
        .map(
            link ->
                new SpeakerStatus.LinkStatus(
                    link.name(),
                    link.present(),
                    link.up(),
                    link.carrier(),
                    link.usable(),
                    link.mac(),
                    link.index(),
                    link.witness(),
                    ""))
        .toList();
  }
}
