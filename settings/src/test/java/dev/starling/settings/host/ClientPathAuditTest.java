package dev.starling.settings.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostNetwork.Arp;
import dev.starling.arpndp.link.HostNetwork.Device;
import dev.starling.arpndp.link.HostRouting;
import dev.starling.core.announce.l2.LinkAddresses;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientPathAuditTest {
  private static final String IP = "192.0.2.100";
  private static final int IPVS = 4;
  private static final int SECOND = 5;
  private static final int VRF = 6;

  private final FakeHost host = new FakeHost();
  private final Routing routing = new Routing();
  private final Map<String, Long> sysctls = new HashMap<>();
  private final Map<String, LinkAddresses> links = new HashMap<>();

  /** The main table sends everything by {@code egress}, and the VRF's by the first card. */
  private static final class Routing implements HostRouting {
    int egress = FakeHost.CARD;
    int master;
    boolean carrier = true;
    int lookups;

    @Override
    public Map<Integer, Card> cards() {
      return Map.of(
          FakeHost.CARD,
          new Card(FakeHost.CARD, "eth0", "", master, carrier, null),
          SECOND,
          new Card(SECOND, "eth1", "", 0, true, null),
          VRF,
          new Card(VRF, "red", "vrf", 0, true, null));
    }

    @Override
    public Set<Integer> tentative() {
      return Set.of();
    }

    @Override
    public boolean isolatesVrfs(boolean ipv6) {
      return false;
    }

    @Override
    public Route route(InetAddress destination, @Nullable InetAddress source, int vrf) {
      lookups++;
      return new Route(Type.UNICAST, vrf == VRF ? FakeHost.CARD : egress, null);
    }
  }

  @BeforeEach
  void answerOnTheFirstCard() {
    host.devices.add(new Device(IPVS, "kube-ipvs0", false, new Arp(0, 0)));
    host.devices.add(new Device(SECOND, "eth1", true, new Arp(0, 0)));
    host.configure("192.0.2.1", FakeHost.CARD);
    answerOn("eth0", /* ownable= */ true);
  }

  private void answerOn(String link, boolean ownable) {
    var ips = new TreeSet<>(List.of(ServiceIp.of(IP)));
    links.put(link, new LinkAddresses(ips, ownable ? ips : new TreeSet<>(), true));
  }

  private ClientPathAudit.Result audit(boolean kubernetes) throws IOException {
    var kernel = new ClientPathAudit.Kernel(host, routing, name -> sysctls.getOrDefault(name, -1L));
    var result = ClientPathAudit.of(kernel, links, kubernetes);
    assertThat(host.changes).isEmpty();
    return result;
  }

  private List<String> causes(boolean kubernetes) throws IOException {
    var result = audit(kubernetes);
    return Stream.concat(result.problems().stream(), result.warnings().stream())
        .map(Problem::cause)
        .toList();
  }

  @Test
  void kubeProxyWithoutStrictArpIsAProblemAlsoOnANodeThatMayNotOwnTheIp() throws IOException {
    answerOn("eth0", /* ownable= */ false);
    host.configure("10.96.0.1", IPVS);
    assertThat(causes(true)).as("no service IP is on kube-ipvs0").isEmpty();

    host.configure(IP, HostNetwork.LOOPBACK);
    assertThat(causes(true)).containsExactly("address_answered");

    host.configure(IP, IPVS);
    assertThat(causes(true)).containsExactly("kube_proxy_arp");
    assertThat(audit(true).problems().getFirst().remedy()).contains("strictARP: true");

    host.all = new Arp(1, 2);
    assertThat(causes(true)).isEmpty();
  }

  @Test
  void strictFilteringIsAProblemOnlyWhileTheRepliesLeaveByAnotherLink() throws IOException {
    routing.egress = SECOND;
    assertThat(causes(false)).isEmpty();
    assertThat(routing.lookups).isZero();

    sysctls.put("ipv4/conf/all/rp_filter", 1L);
    assertThat(causes(false)).containsExactly("rp_filter_strict");
    assertThat(causes(true)).containsExactly("rp_filter_strict");

    routing.egress = FakeHost.CARD;
    assertThat(causes(false)).isEmpty();

    routing.egress = SECOND;
    sysctls.put("ipv4/conf/eth0/rp_filter", 2L);
    assertThat(causes(false)).isEmpty();
  }

  @Test
  void aLinkInAVrfOrWithoutACarrierDropsNoClient() throws IOException {
    sysctls.put("ipv4/conf/eth0/rp_filter", 1L);
    routing.egress = SECOND;
    routing.master = VRF;
    assertThat(causes(false)).isEmpty();

    routing.master = 0;
    routing.carrier = false;
    assertThat(causes(false)).isEmpty();
  }

  @Test
  void anIpInTheSubnetOfAnUnusedLinkIsAWarning() throws IOException {
    links.clear();
    answerOn("eth1", /* ownable= */ true);
    assertThat(causes(false)).containsExactly("address_other_link");
    assertThat(audit(false).warnings().getFirst().remedy()).contains("Add eth0");

    answerOn("eth0", /* ownable= */ true);
    assertThat(causes(false)).isEmpty();
  }

  @Test
  void anIpThatIsRoutedToTheSegmentIsNoFinding() throws IOException {
    host.addresses.clear();
    host.configure("198.51.100.1", FakeHost.CARD);
    host.configure(IP, FakeHost.DUMMY);
    assertThat(causes(false)).isEmpty();
  }

  @Test
  void aConntrackTableThatIsNearlyFullIsAWarning() throws IOException {
    sysctls.put("netfilter/nf_conntrack_max", 1_000L);
    sysctls.put("netfilter/nf_conntrack_count", 800L);
    assertThat(causes(false)).containsExactly("connections_table_full");

    sysctls.put("netfilter/nf_conntrack_max", 2_000L);
    assertThat(causes(false)).isEmpty();
  }
}
