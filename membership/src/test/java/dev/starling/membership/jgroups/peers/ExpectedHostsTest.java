package dev.starling.membership.jgroups.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.membership.MemberId;
import dev.starling.membership.Peer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExpectedHostsTest {
  private final ExpectedHosts hosts = new ExpectedHosts(MemberId.hash("self"));

  @Test
  void findsAHostByNodeAndByAddress() {
    hosts.expect(List.of(peer("a", 1), peer("b", 2)), 0);
    assertThat(hosts.list()).extracting(ExpectedHosts.Host::name).containsExactly("a", "b");
    assertThat(hosts.of(MemberId.hash("b"))).map(ExpectedHosts.Host::name).contains("b");
    assertThat(hosts.of(MemberId.hash("c"))).isEmpty();
  }

  @Test
  void leavesOutItselfAndWhatHasNoAddress() {
    Peer unresolved = new Peer("c", InetSocketAddress.createUnresolved("nowhere.invalid", 7946));
    hosts.expect(List.of(peer("self", 1), peer("a", 2), unresolved), 0);
    assertThat(hosts.list()).extracting(ExpectedHosts.Host::name).containsExactly("a");
  }

  @Test
  void keepsTheLastListThatNamedSomebody() {
    hosts.expect(List.of(peer("a", 1)), 0);
    hosts.expect(List.of(), 0);
    assertThat(hosts.list()).hasSize(1);
    hosts.expect(List.of(peer("b", 2)), 0);
    assertThat(hosts.list()).extracting(ExpectedHosts.Host::name).containsExactly("b");
  }

  @Test
  void knowsSinceWhenEachHasBeenExpectedWithoutABreak() {
    long node = MemberId.hash("a");
    hosts.expect(List.of(peer("a", 1)), 5);
    hosts.expect(List.of(), 6);
    hosts.expect(List.of(peer("a", 2), peer("b", 3)), 7);
    assertThat(hosts.sinceNanos(node, 9)).isEqualTo(5);
    hosts.expect(List.of(peer("b", 3)), 10);
    assertThat(hosts.sinceNanos(node, 11)).as("not expected").isEqualTo(11);
    hosts.expect(List.of(peer("a", 1)), 12);
    assertThat(hosts.sinceNanos(node, 13)).isEqualTo(12);
  }

  @Test
  void hasALimit() {
    List<Peer> many = Collections.nCopies(ExpectedHosts.PEERS_MAX + 1, peer("a", 1));
    assertThatThrownBy(() -> hosts.expect(many, 0)).isInstanceOf(IllegalArgumentException.class);
  }

  private static Peer peer(String node, int index) {
    return new Peer(node, new InetSocketAddress(InetAddress.ofLiteral("192.0.2." + index), 7946));
  }
}
