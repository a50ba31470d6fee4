package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replaces each host of a pair with a primary as the guide says, and then removes one. */
@Steps
@Tag("hosts")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class ReplaceHostIT {
  private GuideLab lab;
  private Guide guide;

  @BeforeAll
  void startThePair() throws IOException {
    lab = new GuideLab(4);
    lab.boot();
    guide = new Guide("replace-host.md", lab);
    for (String node : new String[] {"n1", "n2"}) {
      write(node, "n1", "n2");
      lab.on(node).run("touch /run/streaming; systemctl enable --now starling");
    }
    awaitPair("n1", "n2");
  }

  @AfterAll
  void close() {
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  @Order(1)
  void thePrimaryStaysWhileADeadStandbyIsReplaced() {
    lab.on("n1").run(": >/run/commands");
    lab.network().onSwitch(Network.cut("n2"));
    ProcessHandle.of(lab.speakerPid("n2")).orElseThrow().destroyForcibly();
    lab.await("n1", "starling status", "1 of 2 nodes");

    changePeers("n1", "n3", "n1");
    start("n3", "n3", "n1");

    awaitPair("n1", "n3");
    assertThat(lab.on("n1").run("cat /run/commands")).as(lab::logs).isEmpty();
    assertThat(lab.on("n3").run("cat /run/commands || true")).doesNotContain("promoted");
  }

  @Test
  @Order(2)
  void theStandbyIsPromotedWhenThePrimaryIsReplaced() {
    guide.follow("1. Stop the old host", Map.of("the old host", "n1"));
    assertThat(lab.on("n1").run("tail -n 1 /run/commands")).isEqualTo("demoted");
    lab.on("n3").run("grep promoted /run/commands && : >/run/commands");

    changePeers("n3", "n4", "n3");
    start("n4", "n4", "n3");

    awaitPair("n3", "n4");
    assertThat(lab.on("n3").run("cat /run/commands")).as(lab::logs).isEmpty();
  }

  @Test
  @Order(3)
  void theLastHostIsThePrimaryOnItsOwn() {
    guide.follow("1. Stop the old host", Map.of("the old host", "n4"));
    lab.on("n3").run("sed -i 's/^peers:.*/oneNodeCluster: true/' /etc/starling/starling.yaml");
    lab.on("n3").run("systemctl disable --now starling; systemctl enable --now starling");
    lab.await("n3", "tail -n 1 /run/commands", "promoted");
    awaitServed();
    assertThat(guide.notFollowed()).isEmpty();
  }

  private void changePeers(String node, String... peers) {
    write(node, peers);
    guide.follow("2. Change the list of peers", Map.of("the other hosts", node));
  }

  private void start(String node, String... peers) {
    write(node, peers);
    lab.on(node).run("touch /run/streaming");
    guide.follow("3. Start the new host", Map.of("the new host", node));
  }

  /** The first of the {@code peers} is the preferred one. */
  private void write(String node, String... peers) {
    String list =
        Arrays.stream(peers)
            .map(it -> "{name: %s, address: 192.0.2.1%s}".formatted(it, Plan.number(it)))
            .collect(Collectors.joining(", "));
    String settings =
        """
      keyFile: key
      peers: [%s]
      services:
        - name: db
          ips: [192.0.2.100]
          prefer: [%s]
          onClaim: [sh, -c, "echo promoted >>/run/commands"]
          onRelease: [sh, -c, "echo demoted >>/run/commands"]
          checks: [{name: streaming, exec: [test, -e, /run/streaming], when: standby}]
      """
            .formatted(list, peers[0]);
    lab.on(node).run("echo \"$1\" >/etc/starling/starling.yaml", settings);
  }

  private void awaitPair(String primary, String standby) {
    lab.await(primary, "starling owns db && starling status", standby + " (fit)");
    lab.await(standby, "starling status --check", "2 of 2 nodes are up");
    awaitServed();
  }

  private void awaitServed() {
    InetAddress ip = InetAddress.ofLiteral("192.0.2.100");
    Patience.await(
        "a reply from the service IP",
        GuideLab.LIMIT,
        () -> lab.network().client().call(() -> ip.isReachable(500)),
        lab::logs);
  }
}
