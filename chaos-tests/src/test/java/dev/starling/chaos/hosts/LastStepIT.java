package dev.starling.chaos.hosts;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.MarkedEchoSocket;
import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.core.absence.primary.edge.DemotionNotice;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A primary's speaker dies under a real systemd. Each failover swaps the roles of the two hosts.
 */
@Steps
@Tag("packages")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class LastStepIT {
  private static final long TOKEN = 4711;
  private static final String CRASH = "kill -KILL $(systemctl show -P MainPID starling)";

  private final Plan plan = Plan.of(2);
  private final SystemdLab lab = new SystemdLab();

  /** The primary comes first. */
  private final List<Host> hosts = new ArrayList<>();

  private Network network;

  private record Host(String node, SystemdHost system) {}

  @BeforeAll
  void install(@TempDir Path folder) throws IOException {
    Path home = SystemdLab.needs();
    String given = System.getProperty("packages");
    Path packages = given == null ? folder.resolve("packages") : home.resolve(given);
    if (given == null) {
      Shell.in(home).run("bin/package --no-build --no-aot --output \"$1\"", packages);
    }
    var booted = lab.boot(home, plan, packages, folder, plan.firstOwner(), plan.nextOwner());
    network = booted.network();
    hosts.add(new Host(plan.firstOwner(), booted.hosts().get(0)));
    hosts.add(new Host(plan.nextOwner(), booted.hosts().get(1)));
    for (Host host : hosts) {
      host.system.run(
          """
          ip address flush dev lo scope global; ip route add default via $2
          dpkg --install /mnt/starling_*.deb; echo "$1" >/etc/starling/starling.yaml
          umask 077; echo the-key-of-this-pair-of-hosts >/etc/starling/key
          mkdir /etc/systemd/system/starling.service.d; touch /root/commands
          """,
          settings(host.node),
          Plan.CLIENT_IPV4);
    }
    hosts.forEach(host -> host.system.run("systemctl start --no-block starling"));
    primary().await("starling status --check");
    if (standby().attempt("starling owns $1", plan.ipv4()).code() == 0) {
      Collections.reverse(hosts);
    }
    awaitRest();
  }

  @AfterAll
  void close() throws Exception {
    lab.close();
  }

  @Test
  @Order(1)
  void aCrashAndARestartDemoteNothing() {
    for (String end : List.of(CRASH, "systemctl restart starling")) {
      primary().run(end);
      primary().await("grep claim /root/commands");
      assertThat(primary().run("cat /root/commands")).as(primary()::journal).isEqualTo("claim");
      assertThat(standby().run("cat /root/commands")).doesNotContain("claim");
      awaitRest();
    }
  }

  @Test
  @Order(2)
  void theStopOfAHungSpeakerDemotes() {
    // To systemd, a speaker that ignores the signal looks like one that hangs.
    override("[Service]\nKillSignal=SIGWINCH\nTimeoutStopSec=12");
    assertFailover("systemctl stop --no-block starling");
  }

  @Test
  @Order(3)
  void aCrashAtTheStartLimitDemotes() {
    override("[Unit]\nStartLimitIntervalSec=1h\nStartLimitBurst=1");
    // systemd has counted no start so far. This one uses the limit up.
    primary().run("systemctl restart starling");
    awaitRest();
    assertFailover(CRASH);
  }

  @Test
  @Order(4)
  void startsThatNeverReachTheSpeakerDemoteAfterTheGrace() {
    override("[Service]\nExecStartPre=/bin/false");
    assertFailover(CRASH);
  }

  @Test
  @Order(5)
  void aNextSpeakerWithoutItsKeyDemotes() {
    assertFailover("mv /etc/starling/key /root/key; " + CRASH);
  }

  private String settings(String node) {
    return """
      node: %s
      keyFile: /etc/starling/key
      restartGrace: 12s
      peers: [{name: n1, address: %s}, {name: n2, address: %s}]
      services:
        - name: db
          ips: [%s]
          address: owner
          replicated: false
          onClaim: [sh, -c, "echo claim >>/root/commands"]
          onRelease: [sh, -c, "echo release $STARLING_REASON >>/root/commands"]
      """
        .formatted(node, Plan.ipv4Of("n1"), Plan.ipv4Of("n2"), plan.ipv4());
  }

  private void assertFailover(String fault) {
    storeKnownToken();
    long notice = DemotionNotice.of(TOKEN, ServiceIp.of(plan.ipv4()));
    List<Long> heard = new ArrayList<>();
    try (var echoes = network.node(hosts.get(1).node).call(() -> new MarkedEchoSocket(false, 1))) {
      primary().run(fault);
      Patience.await(
          "repeated notices",
          Duration.ofSeconds(40),
          () -> {
            echoes.read((_, echo) -> heard.add(echo.message()));
            return Collections.frequency(heard, notice) >= 3;
          },
          primary()::journal);
    }
    assertThat(primary().run("cat /root/commands")).as(primary()::journal).endsWith("release stop");
    assertThat(primary().run("ip -brief address")).doesNotContain(plan.ipv4() + "/");
    standby().await("grep claim /root/commands");

    primary()
        .run(
            """
            systemctl stop starling; systemctl reset-failed
            test ! -e /root/key || mv /root/key /etc/starling/key
            rm -f /etc/systemd/system/starling.service.d/* /var/lib/starling/terms-known
            systemctl daemon-reload; systemctl start starling
            """);
    Collections.reverse(hosts);
    awaitRest();
  }

  /** The speaker's own token is random, so a second term file gives the notice a known content. */
  private void storeKnownToken() {
    String slot =
        """
        0000000000000001 {"version":1,"boot":"%s","peers":["%s"],"terms":[{"ip":"%s",\
        "promised":1,"promisedTo":"n","served":1,"servedBy":"n","copy":1,"sole":false,"token":%s}]}
        """
            .formatted(
                primary().run("cat /proc/sys/kernel/random/boot_id"),
                Plan.ipv4Of(hosts.get(1).node),
                plan.ipv4(),
                TOKEN);
    var crc = new CRC32C();
    crc.update(slot.getBytes(US_ASCII));
    String line = HexFormat.of().toHexDigits((int) crc.getValue()) + " " + slot;
    primary().run("printf %s \"$1\" \"$1\" >/var/lib/starling/terms-known", line);
  }

  private void override(String lines) {
    primary()
        .run(
            "echo \"$1\" >/etc/systemd/system/starling.service.d/test.conf; systemctl daemon-reload",
            lines);
  }

  private void awaitRest() {
    primary().await("tail -n 1 /root/commands | grep claim && systemctl is-active starling");
    standby().await("systemctl is-active starling && starling status --check");
    hosts.forEach(host -> host.system.run(": >/root/commands"));
  }

  private SystemdHost primary() {
    return hosts.get(0).system;
  }

  private SystemdHost standby() {
    return hosts.get(1).system;
  }
}
