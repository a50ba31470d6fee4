package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.DebianPair.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The AdGuard Home guide on two Debian hosts whose speakers' clocks are a day apart. A client is
 * served whenever one of the resolvers runs.
 */
@Steps
@Tag("packages")
@Tag("alone")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class DnsPairIT {
  /** Asks for the A record of "who", which each host's /etc/hosts sets to its own address. */
  private static final byte[] QUERY =
      HexFormat.of().parseHex("123401000001000000000000" + "0377686f00" + "00010001");

  private static final String INSTALL =
      """
      printf '127.0.0.1 localhost\\n192.0.2.1%s who\\n' "${1#n}" >/etc/hosts
      mkdir -p /opt/AdGuardHome /etc/systemd/system/starling.service.d
      cp /mnt/AdGuardHome /opt/AdGuardHome/
      cat >/opt/AdGuardHome/AdGuardHome.yaml <<END
      schema_version: 35
      http: {address: "127.0.0.1:3000"}
      dns: {bind_hosts: [0.0.0.0], upstream_dns: [192.0.2.1], bootstrap_dns: [192.0.2.1], ratelimit: 0}
      filters: []
      END
      cat >/etc/systemd/system/AdGuardHome.service <<END
      [Service]
      ExecStart=/opt/AdGuardHome/AdGuardHome --no-check-update
      [Install]
      WantedBy=multi-user.target
      END
      cat >/etc/systemd/system/starling.service.d/clock.conf <<END
      [Service]
      Environment=LD_PRELOAD=/mnt/libfaketimeMT.so.1 FAKETIME=$2
      Environment=FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0
      END
      systemctl disable --now haproxy; systemctl enable --now AdGuardHome; ufw allow 53
      dpkg --install /mnt/starling_*.deb
      umask 077; echo the-key-of-this-pair-of-hosts >/etc/starling/key
      """;

  private DebianPair pair;
  private SteadyClient client;

  @BeforeAll
  void followTheGuide(@TempDir Path shared) throws IOException {
    Shell.in(shared)
        .run("cp \"$@\" .", Needs.install("chaos-tests/adguard-home"), Needs.fakeTime());
    pair = new DebianPair(shared);
    pair.prepare();
    NODES.forEach(this::install);
    var guide = new Guide("adguard-home.md", pair);
    guide.follow("Configure Starling");
    assertThat(guide.notFollowed()).isEmpty();
    String time = "starling status --json | grep -o '\"time\":\"[^\"]*' | head -n 1 | cut -c 9-";
    assertThat(Instant.parse(pair.on("n2").run(time))).isBefore(Instant.now().minusSeconds(86_000));
  }

  @AfterAll
  void close() {
    if (pair != null) {
      pair.close();
    }
  }

  @Test
  @Order(1)
  void afterAColdBootTheOnlyWorkingResolverServes() throws IOException {
    String usual = awaitServer(NODES);
    pair.on(usual).run("systemctl disable AdGuardHome");
    NODES.forEach(pair::cutPower);
    pair.boot(usual);
    pair.boot(other(usual));
    awaitServer(List.of(other(usual)));
    client = pair.startClient(DnsPairIT::ask);

    pair.on(usual).run("systemctl enable --now AdGuardHome");
    awaitServer(List.of(usual));
    assertServedThroughout();
  }

  @Test
  @Order(2)
  void theOtherHostServesWhenAResolverDies() {
    String usual = awaitServer(NODES);
    pair.on(usual).run("systemctl stop AdGuardHome");
    awaitServer(List.of(other(usual)));
    client.take();

    pair.on(usual).run("systemctl start AdGuardHome");
    awaitServer(List.of(usual));
    assertServedThroughout();
  }

  @Test
  @Order(3)
  void ofTwoSimultaneousDrainsOneRefuses() {
    for (int round = 0; round < 3; round++) {
      List<CompletableFuture<Shell.Result>> drains =
          NODES.stream()
              .map(
                  node ->
                      CompletableFuture.supplyAsync(
                          () -> pair.on(node).attempt("starling drain"),
                          Thread::startVirtualThread))
              .toList();
      assertThat(drains.stream().map(CompletableFuture::join))
          .filteredOn(result -> result.code() == 0)
          .hasSize(1);
      NODES.forEach(node -> pair.on(node).run("starling undrain"));
      assertServedThroughout();
    }
  }

  @Test
  @Order(4)
  void aHostIsReplacedWithoutAnOutage() throws IOException {
    String old = awaitServer(NODES);
    var guide = new Guide("replace-host.md", pair);
    guide.follow("1. Stop the old host", Map.of("the old host", old));
    pair.cutPower(old);
    pair.replace(old);
    install(old);
    pair.on(old)
        .run(
            "echo \"$1\" >/etc/starling/starling.yaml",
            pair.on(other(old)).run("cat /etc/starling/starling.yaml"));
    guide.follow("3. Start the new host", Map.of("the new host", old));
    awaitServer(List.of(old));
    assertServedThroughout();
  }

  @Test
  @Order(5)
  void theSurvivorOfAPowerCutLogsOnlyTheFailover() {
    String usual = awaitServer(NODES);
    SystemdHost survivor = pair.host(other(usual));
    String cursor = survivor.run("journalctl -n 0 --show-cursor | sed -n 's/^-- cursor: //p'");
    String log = "journalctl -u starling -o cat --after-cursor '" + cursor + "'";
    pair.cutPower(usual);
    awaitServer(List.of(other(usual)));

    survivor.await(log + " -p warning | grep 'failover from " + usual + "'");
    assertThat(survivor.run(log + " | sed '/failover from/q'").lines())
        .satisfiesExactly(
            line -> assertThat(line).contains(usual + " suspected"),
            line -> assertThat(line).contains("1 of 2 nodes remains"),
            line -> assertThat(line).contains("claimed 192.0.2.53"),
            line -> assertThat(line).contains("added 192.0.2.53"),
            line -> assertThat(line).contains("failover from"));
  }

  private void install(String node) {
    pair.on(node).run(INSTALL, node, node.equals("n1") ? "+0" : "-1d");
  }

  private void assertServedThroughout() {
    Patience.pause(500);
    assertThat(client.take()).as(pair::logs).isNotEmpty().isSubsetOf(NODES);
  }

  private String awaitServer(List<String> nodes) {
    String[] server = new String[1];
    Patience.await(
        "an answer of " + nodes,
        GuideLab.LIMIT,
        () -> {
          server[0] = pair.lan().call(DnsPairIT::ask);
          return nodes.contains(server[0]);
        },
        pair::logs);
    return server[0];
  }

  private static String other(String node) {
    return node.equals("n1") ? "n2" : "n1";
  }

  /** Returns the host that has answered, or else what has happened. */
  private static String ask() {
    try (var socket = new DatagramSocket()) {
      // A connected socket discards replies from other addresses, as a real client does.
      socket.connect(InetAddress.ofLiteral("192.0.2.53"), 53);
      socket.setSoTimeout(2_000);
      socket.send(new DatagramPacket(QUERY, QUERY.length));
      var reply = new DatagramPacket(new byte[512], 512);
      socket.receive(reply);
      return "n" + (reply.getData()[reply.getLength() - 1] - 10);
    } catch (IOException e) {
      return Instant.now() + " " + e;
    }
  }
}
