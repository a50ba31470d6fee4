package dev.starling.speaker.connections.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.HostRouting;
import dev.starling.arpndp.link.LinkStack.Layer;
import dev.starling.core.step.problems.Problem;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CardHazardsTest {
  private static final List<Layer> HOST =
      List.of(
          link(1, "vlan10", "vlan", 0, 2),
          link(2, "bond0", "bond", 0, 0),
          link(3, "eth0", "", 2, 0),
          link(4, "br0", "bridge", 0, 0),
          link(5, "eth1", "", 4, 0));

  @Test
  void onlyTheCardBelowAUsedLinkIsNamed() {
    assertThat(CardHazards.of(Set.of("vlan10"), HOST, _ -> Optional.of("hv_netvsc")))
        .extracting(Problem::remedy)
        .satisfiesExactly(
            it -> assertThat(it).contains("dev eth0 root fq_codel"),
            it -> assertThat(it).contains("ethtool -K eth0 lro off"));
  }

  @Test
  void aDriverThatRecordsTheSegmentSizeIsHarmless() {
    assertThat(CardHazards.of(Set.of("eth0"), HOST, _ -> Optional.of("vmxnet3")))
        .extracting(Problem::cause)
        .containsExactly("connections_qdisc_fq");
  }

  @Test
  void thePortOfABridgeIsHarmless() {
    assertThat(CardHazards.of(Set.of("br0"), HOST, _ -> Optional.empty())).isEmpty();
  }

  /** Each physical card has fq. */
  private static Layer link(int index, String name, String kind, int master, int parent) {
    return new Layer(
        new HostRouting.Card(index, name, kind, master, true, null), parent, kind.isEmpty());
  }
}
