package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.packages.Blocks;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the settings and the routers' configurations of docs/guides/bgp.md, with the lab's
 * addresses.
 */
@Tag("bgp")
@Tag("long")
class ManualIT extends BgpCase {
  private static final List<String> IPV4 = List.of(BgpLab.IPV4);

  @Test
  void theQuickStartWorksOnASingleNodeWithBird() throws IOException {
    build(1, Router::bird, IPV4);
    lab.router().configure(block("bird", "protocol bgp"));

    start(from("bgp:", block("yaml", "keyFile")));

    assertServed(IPV4, List.of("n1"));
  }

  @Test
  void frrAsTheRouterSpreadsFlowsAndDropsADeadNodeByBfd() throws IOException {
    build(2, Router::frr, IPV4);
    lab.router().configure(block("frr", "router bgp"));

    start(block("yaml", "bfd: fast}]\n") + from("services:", block("yaml", "keyFile")));

    assertServed(IPV4, lab.nodes());
    await("BFD with n1", () -> lab.router().isBfdUp("10.77.0.1"));
    int sessions = lab.router().timesEstablished("10.77.0.1");
    assertLossless(BgpFault.DRAIN, IPV4);
    assertThat(lab.router().timesEstablished("10.77.0.1")).as("after a drain").isEqualTo(sessions);
    assertShortGap(IPV4);
  }

  @Test
  void birdAsTheRouterTakesANodeBackSoonAfterBfdDroppedIt() throws IOException {
    build(2, Router::bird, IPV4);
    lab.router().configure(block("bird", "protocol bgp"));

    start(block("yaml", "bfd: fast}]\n") + from("services:", block("yaml", "keyFile")));

    await("BFD with n1", () -> lab.router().isBfdUp("10.77.0.1"));
    assertShortGap(IPV4);
  }

  @Test
  void staticBfdWorksWithoutAnyBgpPeer() throws IOException {
    build(2, Router::bird, IPV4);
    String common = block("bird", "protocol bgp").split("template bgp", 2)[0];
    lab.router().configure(common + block("bird", "protocol static"));

    start(block("yaml", "staticBfd"));

    assertServed(IPV4, lab.nodes());
    assertLossless(BgpFault.CHECK, IPV4);
    assertThat(lab.processes("n1").values()).contains("bfdd").doesNotContain("bgpd");
  }

  @Test
  void starlingCheckAcceptsThePeersAndAttributes() throws IOException {
    build(2, Router::bird, IPV4);
    speakers = new StarlingSpeakers(lab);
    speakers.files().write("n1", "bgp-password", "word\n");
    speakers.configure("node: n1\n" + block("yaml", "passwordFile") + block("yaml", "communities"));
    String starling = lab.home().resolve("bin/starling").toString();
    String file = speakers.files().configuration("n1").toString();

    String verdict =
        Command.run(lab.network().node("n1").command(List.of(starling, "check", "--config", file)));

    assertThat(verdict).contains(": good: ").doesNotContain("no subnet");
  }

  /** Returns the page's first block of a language that contains {@code mark}. */
  private static String block(String language, String mark) throws IOException {
    return Blocks.of(Needs.home().resolve("docs/guides/bgp.md"), language).stream()
        .filter(text -> text.contains(mark))
        .findFirst()
        .orElseThrow()
        .replace("192.0.2.11", "10.77.0.1")
        .replace("192.0.2.12", "10.77.0.2")
        .replace("192.0.2.1", "10.77.0.254")
        .replace("tcp: 80", StarlingSpeakers.CHECK);
  }

  private static String from(String key, String yaml) {
    return yaml.substring(yaml.indexOf("\n" + key) + 1);
  }
}
