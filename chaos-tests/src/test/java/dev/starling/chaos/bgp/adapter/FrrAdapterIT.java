package dev.starling.chaos.bgp.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Remains;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives real FRR daemons, and checks what BIRD receives. {@link Peers} has both sides. */
@Tag("bgp")
@Tag("light")
@Tag("long")
class FrrAdapterIT {
  @ParameterizedTest
  @ValueSource(strings = {"8", "10"})
  void birdReceivesTheDesiredStateAndOtherSessionsStayUp(String version) throws IOException {
    Path home = Needs.routers();
    Path programs =
        version.equals("8")
            ? Path.of("/usr/lib/frr")
            : Path.of(
                Command.run(List.of(home.resolve("bin/lib/frr-programs").toString())).strip());
    String prefix = "stl" + ProcessHandle.current().pid();
    try (Remains remains = Remains.of(home, prefix)) {
      Namespace nodeSide = new Namespace(prefix + "-node");
      Namespace routerSide = new Namespace(prefix + "-router");
      Peers.wire(nodeSide, routerSide);
      try (Router bird = Router.bird(routerSide, remains.folder().resolve("router"));
          DrivenNode node = new DrivenNode(nodeSide, programs, remains.folder().resolve("frr"))) {
        bird.configure(Peers.BIRD);
        Scenario scenario = new Scenario(node, bird);
        scenario.plainBgp();
        assertThat(node.state().daemons().getFirst().version()).startsWith(version + ".");
        scenario.attributesAndMed();
        scenario.manyPrefixes();
        scenario.changesOfNeighbors();
        scenario.bfd();
        scenario.removalOfBfd();
        scenario.crashes();
        scenario.ipv4OverIpv6(version.equals("8"));
        scenario.withZebra();
        scenario.newIdentity();
        scenario.end();
      }
    }
  }
}
