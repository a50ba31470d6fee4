package dev.starling.core;

import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.arpndp.responder.Announcements;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.NodeFacts;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Members, views, links, IPs and services in short. */
public final class Cast {
  /** One millisecond. */
  public static final long MILLI_NANOS = 1_000_000;

  public static final String ETH0 = "eth0";
  public static final Subnet LAN = new Subnet(ServiceIp.of("10.0.0.0"), 16);
  public static final Description GOOD = new Description(true, false, setOf(ETH0));

  /** What frames of the other members come from. */
  static final String MEMBERS_MAC = "02:00:00:00:00:0b";

  static final SortedSet<MacAddress> MACS =
      new TreeSet<>(List.of(MacAddress.parse(MEMBERS_MAC).orElseThrow()));

  private Cast() {}

  public static SortedSet<String> setOf(String... names) {
    return new TreeSet<>(Arrays.asList(names));
  }

  /** The first round of these IPv4 addresses: every IP's first frame comes before any second. */
  static Effect.Announce announce(String link, ServiceIp... ips) {
    List<AnnouncementSchedule.Due<ServiceIp>> items = new ArrayList<>();
    for (Announcements.Part part : List.of(Announcements.Part.FIRST, Announcements.Part.REST)) {
      for (ServiceIp ip : ips) {
        items.add(new AnnouncementSchedule.Due<>(ip, part));
      }
    }
    return new Effect.Announce(link, items);
  }

  /** The first life on that node. */
  public static MemberId member(String node) {
    return MemberId.of(node, Observers.incarnation(7L << 32, false));
  }

  public static List<MemberId> members(String... nodes) {
    return Arrays.stream(nodes).map(Cast::member).toList();
  }

  /** The members of {@code nodes}, made by the first of them. */
  public static View view(long sequence, String... nodes) {
    return viewOf(sequence, members(nodes), List.of());
  }

  public static View viewOf(long sequence, List<MemberId> members, List<List<MemberId>> subgroups) {
    return new View(new ViewId(members.getFirst(), sequence), members, subgroups);
  }

  public static LinkState link(String name, boolean usable, boolean witness) {
    return new LinkState(
        name, true, usable, usable, usable, "02:00:00:00:00:01", 2, witness, 0, false, List.of());
  }

  /** An IPv4 address for which the election prefers {@code order}, in this order. */
  public static ServiceIp ipOf(String... order) {
    return ipsOf(1, order).first();
  }

  /** {@code count} such addresses, the lowest there are. */
  static SortedSet<ServiceIp> ipsOf(int count, String... order) {
    SortedSet<ServiceIp> ips = new TreeSet<>();
    for (int i = 1; ips.size() < count; i++) {
      ServiceIp ip = ServiceIp.of("10.0." + i / 256 + "." + i % 256);
      if (Rendezvous.order(ip, List.of(order)).equals(List.of(order))) {
        ips.add(ip);
      }
    }
    return ips;
  }

  public static ServicePlan service(boolean unique, ServiceIp... ips) {
    return serviceOn(setOf(ETH0), unique, ips);
  }

  public static ServicePlan serviceOn(SortedSet<String> links, boolean unique, ServiceIp... ips) {
    return ServicePlan.alike(
        unique ? "lock" : "web", new TreeSet<>(Arrays.asList(ips)), links, null, unique);
  }

  public static Plan plan(SortedSet<String> expected, ServicePlan... services) {
    return new Plan(expected, List.of(services));
  }

  /** That all of {@code nodes} are members, settled and usable. */
  public static SortedMap<String, NodeFacts> facts(String... nodes) {
    SortedMap<String, NodeFacts> facts = new TreeMap<>();
    for (String node : nodes) {
      facts.put(
          node, new NodeFacts(node, true, true, false, setOf(ETH0), Collections.emptySortedSet()));
    }
    return facts;
  }

  public static PeerMessage.Described said(long sequence, View view, Description description) {
    return said(sequence, view, description, true);
  }

  static PeerMessage.Described said(
      long sequence, View view, Description description, boolean established) {
    return PeerMessage.Described.ofThisRelease(sequence, view.id(), description, established, MACS);
  }

  /** Returns a plan from a source that all nodes share, without any optional rule. */
  public static Event.PlanChanged planChanged(Plan plan, LinkPolicy linkPolicy, boolean asked) {
    return new Event.PlanChanged(
        plan,
        linkPolicy,
        asked,
        /* fromFile= */ false,
        PlacementRules.NONE,
        Map.of(),
        BgpPlan.NONE,
        Map.of(),
        HashOrders.NONE,
        ServiceProbePlan.NONE,
        FeatureValues.NONE);
  }

  /** Adds the one field that every speaker sends: a report of no links. */
  public static PeerMessage.Extended withFields(PeerMessage.Described said) {
    return new PeerMessage.Extended(
        said, new TreeMap<>(Map.of(FieldCodec.LINK_REPORTS, List.of((byte) 0))));
  }

  /** The link policy of a node whose one peer has the address 192.0.2.2. */
  public static LinkPolicy linkPolicy(String node) {
    return new LinkPolicy(
        node,
        InetAddress.ofLiteral("192.0.2.1"),
        new LinkPolicy.AllExcept(List.of()),
        List.of(),
        Set.of(InetAddress.ofLiteral("192.0.2.2")),
        true);
  }
}
