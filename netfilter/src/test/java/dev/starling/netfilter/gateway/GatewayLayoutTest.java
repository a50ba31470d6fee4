package dev.starling.netfilter.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.netfilter.gateway.GatewayLayout.Hop;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GatewayLayoutTest {
  private static final GatewayLayout EMPTY = new GatewayLayout("", List.of(), List.of());

  private static GatewayLayout after(GatewayLayout old, String cluster, IntStream networks) {
    var next = new GatewayLayout(cluster, List.copyOf(old.routes), List.copyOf(old.rules));
    Set<Hop> hops =
        networks
            .mapToObj(it -> new Hop(ServiceIp.of("10.0." + it + ".1"), 2))
            .collect(Collectors.toSet());
    next.place(hops)
        .forEach(
            (hop, slot) -> {
              next.addRoutes(slot, hop, false, Set.of());
              next.addByMark(slot, "eth1", Set.of(ServiceIp.of("192.0.2.80")), List.of());
            });
    return next;
  }

  @Test
  void aGatewayKeepsItsSlotWhenOthersExceedTheLimit() {
    GatewayLayout old = after(EMPTY, "a", IntStream.of(99));
    GatewayLayout next = after(old, "a", IntStream.range(0, 100));
    assertThat(next.routes).hasSize(GatewayLayout.GATEWAYS_MAX).containsAll(old.routes);
    assertThat(next.rules).containsAll(old.rules);
  }

  @Test
  void newGatewaysFitBesideAllThatTheyReplace() {
    GatewayLayout old = after(EMPTY, "a", IntStream.range(0, 16));
    GatewayLayout next = after(old, "a", IntStream.range(16, 32));
    assertThat(next.rules).hasSameSizeAs(old.rules).doesNotContainAnyElementsOf(old.rules);
    assertThat(old.rules).allMatch(next::owns);
  }

  @Test
  void anotherClusterOnTheHostKeepsItsRulesAndMarks() {
    GatewayLayout old = after(EMPTY, "a", IntStream.range(0, 16));
    GatewayLayout next = after(old, "b", IntStream.of(1));
    assertThat(old.rules).noneMatch(next::owns);
    assertThat(old.routes).noneMatch(next::owns);
    assertThat(next.marks.keySet()).hasSize(1).doesNotContainAnyElementsOf(old.marks.keySet());
  }
}
