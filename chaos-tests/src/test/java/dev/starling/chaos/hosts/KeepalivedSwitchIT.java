package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.DebianPair.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A pair with Debian's keepalived switches to Starling, loses its owner, and goes back, by the
 * guide's commands. A client always has requests under way, and only that loss may fail one. The
 * master is the host with the lower priority, as after a failover, so an election by rank would
 * move the IP.
 */
@Steps
@Tag("packages")
@Tag("alone")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class KeepalivedSwitchIT {
  /** Longer than keepalived's timeout, and than a speaker's repeated announcements. */
  private static final int QUIET_MILLIS = 5_000;

  /** Records only the speaker's calls, because keepalived's own report of its stop may be lost. */
  private static final String NOTIFY =
      """
      #!/bin/sh
      [ -z "$STARLING_REASON" ] || echo "$@" $STARLING_OLD_STATE $STARLING_REASON >>/root/states
      """;

  private DebianPair pair;
  private Guide guide;
  private SteadyClient client;

  @BeforeAll
  void startKeepalived(@TempDir Path shared) throws IOException {
    pair = new DebianPair(shared);
    pair.prepare();
    guide = new Guide("keepalived.md", pair);
    Files.writeString(shared.resolve("notify"), NOTIFY);
    for (String node : NODES.reversed()) {
      Files.writeString(shared.resolve(node + ".conf"), keepalivedConf(Plan.number(node)));
      pair.on(node)
          .run(
              """
          ufw allow proto vrrp from 192.0.2.0/24
          install -m 755 /mnt/notify /etc/keepalived/notify
          install -m 644 /mnt/$(hostname).conf /etc/keepalived/keepalived.conf
          systemctl enable --now keepalived
          """);
      pair.awaitServedBy("n2");
    }
    client = pair.startClient();
  }

  private static String keepalivedConf(int number) {
    return """
        vrrp_script proxy {
          script "/usr/bin/pgrep -x haproxy"
        }
        vrrp_instance web {
          state BACKUP
          nopreempt
          interface eth0
          virtual_router_id 51
          priority %s
          unicast_src_ip 192.0.2.1%s
          unicast_peer {
            192.0.2.1%s
          }
          virtual_ipaddress {
            192.0.2.100/24
          }
          track_script {
            proxy
          }
          notify /etc/keepalived/notify
        }
        """
        .formatted(110 - number, number, 3 - number);
  }

  @AfterAll
  void close() {
    if (pair != null) {
      pair.close();
    }
  }

  @Test
  @Order(1)
  void theImportedFileIsValidAndNoAdviceDeletesTheLiveIp() {
    for (String node : NODES) {
      pair.on(node)
          .run(
              """
          dpkg --install /mnt/starling_*.deb
          starling import keepalived n1=/mnt/n1.conf n2=/mnt/n2.conf >/etc/starling/starling.yaml
          touch /root/states
          umask 077; echo the-key-of-this-pair-of-hosts >/etc/starling/key
          """);
    }
    assertThat(pair.on("n2").run("starling check")).contains("leave the address");
    assertThat(pair.on("n2").attempt("starling doctor").output())
        .contains("eth0 has 192.0.2.100", "keepalived.md#switch-over")
        .doesNotContain("ip address del");
    assertServedOnlyBy("n2");
  }

  @Test
  @Order(2)
  void theSwitchFailsNoRequest() {
    guide.follow("Switch over", Map.of("the master", "n2", "the backups", "n1"));

    assertServedOnlyBy("n2");
    assertThat(devicesWithTheIp("n2")).isEqualTo("lo");
    assertThat(devicesWithTheIp("n1")).isEmpty();
  }

  @Test
  @Order(3)
  void theStateCommandShowsEachChangeOfTheStandby() {
    assertReported("n2", "MASTER 109 stopped start");
    assertReported("n1", "BACKUP 109 stopped start");
    pair.on("n1").run("systemctl stop haproxy");
    assertReported("n1", "FAULT 109 standby unhealthy");
    pair.on("n1").run("systemctl start haproxy");
    assertReported("n1", "BACKUP 109 faulty recovered");
    pair.on("n1").run("systemctl stop starling");
    assertReported("n1", "STOP 109 standby stop");
    pair.on("n1").run("systemctl start starling");
    assertReported("n1", "BACKUP 109 stopped start");

    assertServedOnlyBy("n2");
    assertThat(pair.on("n2").run("cat /root/states")).isEmpty();
  }

  @Test
  @Order(4)
  void theStandbyServesWhenTheOwnerIsLostWithTheRouter() throws IOException {
    // The client never asks again, so only the standby's announcement can redirect it.
    pair.lan().ip("ntable change name arp_cache dev lan base_reachable 3600000\n");
    pair.lan().ip("address delete 192.0.2.1/24 dev lan\n");
    pair.cutPower("n2");
    pair.awaitServedBy("n1");
    var _ = client.take();
    assertServedOnlyBy("n1");
    assertReported("n1", "MASTER 109 standby failover");

    pair.lan().ip("address add 192.0.2.1/24 dev lan\n");
    assertServedOnlyBy("n1");
    pair.boot("n2");
    pair.await("n1", "starling status --check", "2 of 2 nodes are up");
    assertReported("n2", "BACKUP 109 stopped start");
    assertServedOnlyBy("n1");
    assertThat(pair.on("n1").run("cat /root/states")).isEmpty();
  }

  @Test
  @Order(5)
  void theWayBackFailsNoRequest() {
    guide.follow("Go back", Map.of("the owner", "n1", "the standbys", "n2"));

    assertServedOnlyBy("n1");
    assertThat(devicesWithTheIp("n1")).isEqualTo("eth0");
    assertThat(devicesWithTheIp("n2")).isEmpty();
    pair.on("n1").run("systemctl stop keepalived");
    pair.awaitServedBy("n2");
  }

  /** Asserts what the notify script of a host has got since the last call. */
  private void assertReported(String node, String... changes) {
    pair.host(node).await("test -s /root/states");
    assertThat(pair.on(node).run("cat /root/states; : >/root/states"))
        .as(pair::logs)
        .isEqualTo("INSTANCE web " + String.join("\nINSTANCE web ", changes));
  }

  private void assertServedOnlyBy(String node) {
    Patience.pause(QUIET_MILLIS);
    assertThat(client.take()).as(pair::logs).containsOnly(node);
  }

  private String devicesWithTheIp(String node) {
    return pair.on(node).run("ip -brief address show to 192.0.2.100 | sed 's/[@ ].*//'");
  }
}
