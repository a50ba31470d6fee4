package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.DebianPair.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Steps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The whole life of two Debian hosts behind ufw, with the HAProxy guide's settings. A client runs
 * throughout, and always has requests under way.
 */
@Steps
@Tag("packages")
@Tag("alone")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class HostLifeIT {
  private static final String SAVE = "echo \"$1\" >/etc/starling/starling.yaml";

  /** The application of a second service runs only on its owner. */
  private static final String DATABASE =
      """
        - name: db
          ips: [192.0.2.101]
          address: owner
          prefer: [n1, n2]
          failback: never
          replicated: false
          connections: {drain: 0s}
          gateway: 192.0.2.1
          routes: [{to: 198.51.100.0/24, via: 192.0.2.1}]
          onClaim: [sh, -c, "echo claim $(cat /proc/self/oom_score_adj) >>/root/commands"]
          onRelease: [sh, -c, "echo release >>/root/commands; sh /root/release"]
      """;

  private static final String STATE =
      """
      ip -brief address | sed 's/@[^ ]* *//'; ip -4 route show table all; ip rule; ip -6 rule
      nft list tables | sort; tc qdisc | cut -d' ' -f2,5
      # ufw sets this one only at a boot.
      grep -r --exclude accept_redirects . /proc/sys/net/ipv4/conf
      find /etc /run /usr /var/lib -name '*starling*' -prune ! -path /etc/starling
      """;

  /** Counts the requests for which HAProxy has logged that no connection to a server began. */
  private static final String COUNT_UNROUTED =
      """
      journalctl -t haproxy -o cat | grep 'GET / ' >/root/requests
      grep -c ' 503 .* SC-- ' /root/requests || test -s /root/requests
      """;

  private final Map<String, String> before = new TreeMap<>();
  private DebianPair pair;
  private SteadyClient client;

  @BeforeAll
  void prepareTheHosts(@TempDir Path shared) throws IOException {
    Shell.in(Needs.namespaces())
        .run("cp \"$(bin/lib/baseline --packages)\"/*.deb \"$1/baseline.deb\"", shared);
    pair = new DebianPair(shared);
    pair.prepare();
    // Podman's containers are enabled in this way.
    on("n1").run("systemctl disable haproxy; systemctl add-wants default.target haproxy");
    NODES.forEach(node -> before.put(node, on(node).run("touch /root/release\n" + STATE)));
  }

  @AfterAll
  void close() {
    if (pair != null) {
      pair.close();
    }
  }

  @Test
  @Order(1)
  void theBaselineServes() throws IOException {
    for (SystemdHost host : hosts()) {
      host.run("dpkg --install /mnt/baseline.deb");
      host.run(SAVE, settings().replaceAll(".*(probePorts|replicated).*\n", ""));
      host.run("umask 077; echo the-key-of-this-pair-of-hosts >/etc/starling/key");
      host.run("systemctl enable --now starling");
    }
    awaitHealthy();
    client = pair.startClient();
  }

  @Test
  @Order(2)
  void anUpgradeMovesNothing() throws IOException {
    for (SystemdHost host : hosts()) {
      String pid = host.unit("MainPID");
      host.run("dpkg --install /mnt/starling_*.deb");
      assertThat(host.unit("MainPID")).isNotIn(pid, "0");
      awaitHealthy();
    }
    on("n2").await("starling status | grep '8404 is not probed'");
    for (SystemdHost host : hosts()) {
      host.run(SAVE + "; systemctl reload starling", settings());
    }
    assertThat(client.take()).as(pair::logs).containsOnly("n1");
    assertThat(on("n2").run("cat /root/commands")).doesNotContain("claim");
    assertThat(on("n1").unit("OOMScoreAdjust")).isEqualTo("-900");
  }

  @Test
  @Order(3)
  void reapplyingTheNetworkMovesNothing() {
    hosts().forEach(host -> host.run(": >/root/commands"));
    for (SystemdHost host : hosts()) {
      assertThat(host.run("timeout 60 ip monitor address & netplan apply; sleep 2; kill $!"))
          .containsPattern("Deleted .* 192.0.2.1[12]/24");
      awaitHealthy();
    }
    // While its host has no address, HAProxy has no route to its servers, and answers 503 at once.
    long unrouted = Long.parseLong(on("n1").run(COUNT_UNROUTED).strip());
    Set<String> outcomes = client.take();
    assertThat(outcomes.remove("n1")).isTrue();
    assertThat(outcomes)
        .as(pair::logs)
        .allMatch(it -> it.contains(" 503 "))
        .hasSizeLessThanOrEqualTo((int) unrouted);
    NODES.forEach(node -> assertThat(on(node).run("cat /root/commands")).as(pair::logs).isEmpty());
  }

  @Test
  @Order(4)
  void aRebootOfEachHostFailsNoRequest() throws IOException {
    // A container may lack the capability for the unit's negative score.
    on("n2").run("echo 1 >/proc/$1/oom_score_adj", on("n2").unit("MainPID"));
    reboot("n1");
    assertThat(on("n2").run("cat /root/commands")).as("with the OOM score").isEqualTo("claim 0");
    // Such a command waits for the unit that holds the shutdown.
    on("n2").run("echo 'systemctl stop haproxy && touch /root/stopped' >/root/release");
    on("n2").await("! ss -Htn state established src 192.0.2.100 | grep .");
    reboot("n2");
    on("n2").run("test -e /root/stopped");
    assertThat(client.take()).as(pair::logs).containsOnly("n1", "n2");
    on("n2").await("starling status | grep '1 of 1 service ports have passed'");
  }

  @Test
  @Order(5)
  void aPowerCutFailsOverAndTheBootFailsNoRequest() throws IOException {
    assertThat(client.take()).as(pair::logs).isSubsetOf(NODES);
    pair.cutPower("n1");
    pair.awaitServedBy("n2");
    assertThat(client.take()).contains("n2");
    on("n2").await("journalctl -u starling -b -p warning -o cat | grep '^20.* WARN .*n1'");
    pair.boot("n1");
    awaitHealthy();
    assertThat(client.take()).as(pair::logs).containsOnly("n1", "n2");
  }

  @Test
  @Order(6)
  void aPurgeHandsOverAndLeavesTheHostsAsTheyWere() {
    assertThat(on("n1").run(STATE)).contains("arp_ignore:1", "clsact", "starling_replies");
    assertThat(on("n1").run("dpkg --purge starling")).contains("kept the settings and the key");
    pair.awaitServedBy("n2");
    client.close();
    assertThat(client.take()).as(pair::logs).isSubsetOf(NODES);
    on("n2").run("dpkg --purge starling");
    NODES.forEach(
        node ->
            assertThat(on(node).run(STATE).lines())
                .containsExactlyInAnyOrderElementsOf(
                    Objects.requireNonNull(before.get(node)).lines().toList()));
  }

  private static String settings() throws IOException {
    return Guide.block("haproxy.md", "Configure Starling") + DATABASE;
  }

  private SystemdHost on(String node) {
    return pair.host(node);
  }

  private List<SystemdHost> hosts() {
    return NODES.stream().map(pair::host).toList();
  }

  private void reboot(String node) throws IOException {
    on(node).attempt("systemctl reboot");
    on(node).awaitEnd();
    Files.writeString(pair.disk(node).resolve("root/release"), "");
    pair.boot(node);
    assertThat(on(node).run("journalctl -b -o cat")).doesNotContain("ordering cycle");
    awaitHealthy();
  }

  private void awaitHealthy() {
    on("n1").await("starling status --check");
    pair.awaitServedBy("n1");
  }
}
