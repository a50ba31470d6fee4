package dev.starling.chaos.bgp.router;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import dev.starling.chaos.observe.Application;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the lab's instruments without Starling: the nodes announce with BIRD. */
@Tag("long")
@Tag("bgp")
class RouterIT {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<String> IPS = List.of("198.51.100.1", "2001:db8::1");
  private static final Plan PLAN = new Plan(List.of("n1", "n2"), IPS.get(0), IPS.get(1));

  @SuppressWarnings("InlineFormatString")
  private static final String NODE =
      """
      router id %s;
      protocol device {}
      protocol bfd { interface "*" { interval 300 ms; }; }
      protocol static { ipv4; route 198.51.100.1/32 blackhole; }
      protocol static { ipv6; route 2001:db8::1/128 blackhole; }
      filter marked {
        bgp_community.add((65001, 7)); bgp_large_community.add((65001, 1, 2)); bgp_med = 5; accept;
      }
      template bgp up {
        local as 65001; password "secret"; bfd on; connect delay time 1; error wait time 1, 1;
      }
      protocol bgp from up {
        neighbor 10.77.0.250 as 65000; ipv4 { import none; export filter marked; };
      }
      protocol bgp from up {
        neighbor fd77::1:250 as 65000; ipv6 { import none; export filter marked; };
      }
      """;

  @ParameterizedTest
  @ValueSource(strings = {"bird", "frr"})
  void theRouterReportsRoutesAttributesSessionsAndFlows(String kind) {
    Path home = Needs.routers();
    String prefix = "stl" + ProcessHandle.current().pid();
    try (Remains remains = Remains.of(home, prefix)) {
      Network network = Network.build(prefix, PLAN);
      Path folder = remains.folder().resolve("router");
      Namespace at = network.client();
      try (Router router = kind.equals("frr") ? Router.frr(at, folder) : Router.bird(at, folder)) {
        router.configure(setup());
        Client client = Client.behind(router, network.node("user"));
        List<Router> nodes = new ArrayList<>();
        List<Application> applications = new ArrayList<>();
        for (String node : PLAN.nodes()) {
          network
              .node(node)
              .ip("route add default via 10.77.0.250\nroute add default via fd77::1:250\n");
          applications.add(new Application(network.node(node), node, IPS));
          nodes.add(Router.bird(network.node(node), remains.folder().resolve(node)));
          nodes.getLast().configure(NODE.formatted(Plan.ipv4Of(node)));
        }
        check(router, client, IPS.get(0), List.of("10.77.0.1", "10.77.0.2"));
        check(router, client, IPS.get(1), List.of("fd77::1:1", "fd77::1:2"));

        long stopped = System.nanoTime();
        nodes.getFirst().stop();
        assertThat(router.table().await(IPS.get(0), Set.of("10.77.0.2"), LIMIT))
            .isGreaterThan(stopped);
        router.table().await(IPS.get(1), Set.of("fd77::1:2"), LIMIT);
        assertThat(router.isEstablished("10.77.0.1")).isFalse();
        assertThat(router.paths("198.51.100.9")).isEmpty();
        try (Flows flows = client.flows(IPS.get(0))) {
          flows.awaitServedBy(Set.of("n2"), LIMIT);
          long killed = applications.getLast().kill();
          Patience.pause(200);
          assertThat(flows.since(killed).gapMillis()).isGreaterThan(100);
        }
        nodes.forEach(Router::close);
        applications.forEach(Application::close);
      }
    }
  }

  private static RouterSetup setup() {
    return RouterSetup.of("10.77.0.250", 65000)
        .with(
            Stream.of("10.77.0.1", "10.77.0.2", "fd77::1:1", "fd77::1:2")
                .map(address -> Neighbor.of(address, 65001).withPassword("secret"))
                .map(neighbor -> neighbor.with(Neighbor.Option.BFD))
                .toList());
  }

  private static void check(Router router, Client client, String ip, List<String> hops) {
    router.table().await(ip, hops, LIMIT);
    assertThat(router.paths(ip)).extracting(BgpPath::nextHop).hasSameElementsAs(hops);
    BgpPath path = router.paths(ip).getFirst();
    assertThat(path.communities()).containsOnly("65001:7", "65001:1:2");
    assertThat(path.med()).isEqualTo(5);
    assertThat(path.asPath()).isEqualTo("65001");
    assertThat(router.isEstablished(hops.getFirst())).isTrue();
    assertThat(router.timesEstablished(hops.getFirst())).isPositive();
    Patience.await("BFD", LIMIT, () -> router.isBfdUp(hops.getFirst()), () -> "down");
    try (Flows flows = client.flows(ip)) {
      flows.awaitServedBy(Set.of("n1", "n2"), LIMIT);
    }
    assertThat(client.requests(ip, Application.PORT, 32)).containsOnlyKeys("n1", "n2");
  }
}
