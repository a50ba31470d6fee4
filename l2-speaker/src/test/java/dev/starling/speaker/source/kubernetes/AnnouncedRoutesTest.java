package dev.starling.speaker.source.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.model.ObjectName;
import dev.starling.kube.write.rules.OwnedService;
import dev.starling.kube.write.rules.Owner;
import dev.starling.speaker.announce.bgp.observe.BgpSamples;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class AnnouncedRoutesTest {
  @Test
  void aServiceIsRecordedWithThePeersOfAllItsIps() {
    Map<String, String> uids = Map.of("shop/web", "u1", "shop/db", "u2", "shop/dns", "u3");
    Map<ObjectName, OwnedService> services =
        AnnouncedRoutes.of("n1", BgpSamples.full("shop/"), uids).services();

    assertThat(services.get(new ObjectName("shop", "web")))
        .isEqualTo(
            new OwnedService(
                "u1",
                List.of("198.51.100.1", "2001:db8:1::1"),
                new TreeSet<>(List.of("six", "tor")),
                new Owner.Node("n1", "", "")));
    // One is withheld, and the other has only static routes.
    assertThat(services.values()).filteredOn(each -> !each.owner().is("n1")).hasSize(2);
  }

  @Test
  void aServiceThatTheClusterNoLongerHasIsLeftOut() {
    assertThat(AnnouncedRoutes.of("n1", BgpSamples.full("shop/"), Map.of()).services()).isEmpty();
  }
}
