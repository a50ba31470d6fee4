package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.links.NamedServers.Served;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A keepalived pair with a virtual server, served from the file that the importer writes. */
@Tag("connections")
@Tag("long")
class ImportedBalanceIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Test
  void theHostsServeByTheirWeightsUntilACheckFails() throws IOException, InterruptedException {
    try (Lab lab = new Lab(LabSetup.of(2, Needs.lab()));
        var first = new NamedServers()) {
      try (var second = new NamedServers()) {
        first.start("n1", lab.network().node("n1"), NamedServers.PORT, List.of());
        second.start("n2", lab.network().node("n2"), NamedServers.PORT, List.of());
        String settings = imported(lab);
        for (String node : lab.plan().nodes()) {
          lab.network().node(node).ip("address flush dev lo scope global\n");
          // The lab's hosts share one host name.
          lab.files().write(node, "starling.yaml", settings + "node: " + node + "\n");
        }
        lab.startSpeakers();
        lab.awaitJoined();

        awaitServers(lab, first, "n1", "n2");
        assertThat(served(lab, first, 400).get("n2")).isBetween(240L, 360L);
      }
      awaitServers(lab, first, "n1");
    }
  }

  private static String keepalivedFile(String node, String ip) {
    return """
        vrrp_instance web {
          interface eth0
          virtual_router_id 51
          priority %3$s
          unicast_src_ip %4$s
          virtual_ipaddress {
            %1$s/24
          }
        }
        virtual_server %1$s %2$s {
          delay_loop 1
          lb_algo wrr
          lb_kind DR
          real_server 10.77.0.1 %2$s {
            weight 1
            TCP_CHECK {
            }
          }
          real_server 10.77.0.2 %2$s {
            weight 3
            TCP_CHECK {
            }
          }
        }
        """
        .formatted(ip, NamedServers.PORT, 200 - Plan.number(node), Plan.ipv4Of(node));
  }

  private static String imported(Lab lab) throws IOException, InterruptedException {
    String program = Needs.lab().resolve("bin/starling").toString();
    List<String> command = new ArrayList<>(List.of(program, "import", "keepalived"));
    for (String node : lab.plan().nodes()) {
      String text = keepalivedFile(node, lab.plan().ipv4());
      command.add(node + "=" + lab.files().write(node, "keepalived.conf", text));
    }
    Process importer =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String settings = new String(importer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(importer.waitFor()).isZero();
    return settings;
  }

  private static void awaitServers(Lab lab, NamedServers servers, String... expected) {
    Awaitility.await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(served(lab, servers, 40)).containsOnlyKeys(expected));
  }

  private static Map<String, Long> served(Lab lab, NamedServers servers, int count)
      throws IOException {
    List<Served> connections =
        servers.connect(
            lab.network().client(), List.of(lab.plan().ipv4()), NamedServers.PORT, count);
    NamedServers.close(connections);
    return NamedServers.count(connections);
  }
}
