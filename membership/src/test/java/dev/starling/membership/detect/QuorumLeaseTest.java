package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;
import dev.starling.membership.Observers;
import dev.starling.membership.QuorumDemand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The quorum lease among real detectors, on virtual time. */
class QuorumLeaseTest {
  private static final long LEASE_MILLIS = QuorumDemand.TIMEOUTS * 200;

  @Test
  @Tag("exhaustive")
  void fiveHundredHoldTheLeaseWithTheDatagramsOfFive() {
    double few = datagramsPerSecond(DetectorNet.relaying(5, 1));
    var net = DetectorNet.relaying(500, 1);
    net.runForMillis(500);
    List<MemberId> owners = net.members.subList(0, 20);
    owners.forEach(owner -> demand(net, owner));
    assertThat(owners).allMatch(net::leaseHeld);

    double many = datagramsPerSecond(net);

    System.out.printf(Locale.ROOT, "MEASURED datagrams a second: 5 %.0f, 500 %.0f%n", few, many);
    assertThat(many).isLessThan(1.1 * few);
    assertThat(owners).allMatch(net::leaseHeld);
    assertThat(net.suspicions).isEmpty();
  }

  @Test
  void theLeaseSurvivesLoss() {
    var net = DetectorNet.relaying(40, 2);
    net.runForMillis(500);
    net.members.forEach(member -> demand(net, member));
    net.loss = 0.02;
    for (int i = 0; i < 30; i++) {
      net.runForMillis(100);
      assertThat(net.members).allMatch(net::leaseHeld);
    }
  }

  @Test
  void aMemberThatIsCutOffWithItsObserversLosesTheLeaseOnlyOnDemand() {
    for (boolean demanded : List.of(false, true)) {
      var net = DetectorNet.relaying(20, 3);
      MemberId owner = net.member(0);
      net.runForMillis(500);
      if (demanded) {
        demand(net, owner);
      }
      Set<MemberId> island = island(net, owner);
      net.passes = (from, to) -> island.contains(from) == island.contains(to);
      net.runForMillis(LEASE_MILLIS / 2);
      assertThat(net.leaseHeld(owner)).isTrue();
      net.runForMillis(LEASE_MILLIS / 2);
      assertThat(net.leaseHeld(owner)).isEqualTo(!demanded);
    }
  }

  @Test
  void membersOfALaterViewRenewNoLease() {
    var net = DetectorNet.relaying(20, 4);
    MemberId owner = net.member(0);
    net.runForMillis(500);
    demand(net, owner);
    List<MemberId> majority = new ArrayList<>(net.members);
    majority.removeAll(island(net, owner));

    net.install(majority, majority);
    net.runForMillis(LEASE_MILLIS);

    assertThat(net.leaseHeld(owner)).isFalse();
  }

  @Test
  void oneMemberWithTheSettingRestoresTheConfiguredObservers() {
    List<MemberId> view = new ArrayList<>(DetectorNet.relaying(8, 5).members);
    var observers = new Observers(16);
    assertThat(observers.limit(view)).isEqualTo(4);
    assertThat(new Observers(3).limit(view)).isEqualTo(3);

    view.add(MemberId.of("configured", Observers.incarnation(7, false)));
    assertThat(observers.limit(view)).isEqualTo(16);
  }

  private static void demand(DetectorNet net, MemberId member) {
    Set<Long> voters = net.members.stream().map(MemberId::node).collect(Collectors.toSet());
    net.demandQuorum(member, new QuorumDemand(voters, 0, false));
  }

  private static Set<MemberId> island(DetectorNet net, MemberId member) {
    Set<MemberId> island = new HashSet<>(Set.of(member));
    island.addAll(Objects.requireNonNull(ObserverRings.of(net.members, 4).get(member)));
    return island;
  }

  private static double datagramsPerSecond(DetectorNet net) {
    net.runForMillis(200);
    long before = net.sent;
    net.runForMillis(LEASE_MILLIS);
    return (net.sent - before) * 1_000.0 / LEASE_MILLIS / net.members.size();
  }
}
