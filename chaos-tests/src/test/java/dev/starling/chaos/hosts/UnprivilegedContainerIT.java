package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.DebianPair.NODES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The package and the HAProxy guide in two unprivileged containers, as Proxmox makes them. */
@Steps
@Tag("packages")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class UnprivilegedContainerIT {
  private static final String MORE =
      """
        - name: db
          ips: [192.0.2.101]
          address: link
          prefer: [n1, n2]
          connections: {drain: 0s}
          gateway: 192.0.2.1
          routes: [{to: 198.51.100.0/24, via: 192.0.2.1}]
          checks: [{exec: [/bin/true]}]
          replicated: false
          onClaim: [touch, /run/starling/control/primary]
          onRelease: [rm, -f, /run/starling/control/primary]
        - {name: shared, ips: [192.0.2.102], balance: true}
        - {name: plain, ips: [192.0.2.103], connections: {drain: 0s}}
      """;

  private static final String SETTINGS = "/etc/starling/starling.yaml";
  private static final String PRIMARY = "test -e /run/starling/control/primary";

  private DebianPair pair;

  @BeforeAll
  void install(@TempDir Path shared) throws IOException {
    pair = new DebianPair(shared).unprivileged();
    pair.prepare();
    String settings = Guide.block("haproxy.md", "Configure Starling") + MORE;
    for (String node : NODES) {
      on(node).run("dpkg --install /mnt/starling_*.deb");
      // The default address mode leaves the IP to the host.
      on(node).run("sysctl net.ipv4.conf.all.arp_{ignore=1,announce=2}");
      on(node).run("ip address add 192.0.2.103/32 dev lo");
      on(node).run("echo \"$1\" >" + SETTINGS, settings);
      on(node).run("umask 077; echo the-key-of-this-pair-of-hosts >/etc/starling/key");
    }
    on("n2")
        .run(
            "cd /usr/share/starling; sed -n 's/^#   //p' unprivileged.conf | sed '$d' | bash -e\n"
                + "systemctl daemon-reload");
    NODES.forEach(node -> on(node).run("systemctl enable --now --no-block starling"));
  }

  @AfterAll
  void close() {
    if (pair != null) {
      pair.close();
    }
  }

  @Test
  @Order(1)
  void eachKindOfServiceIsServedWithAndWithoutTheSandbox() {
    assertThat(on("n1").run("cat /proc/self/uid_map")).matches("0 +100000 +65536");
    on("n1").await("starling status | grep '2 of 2 nodes are up'");
    pair.awaitServedBy("n1");
    assertThat(on("n2").unit("User")).isEqualTo("starling");
    on("n1").await(PRIMARY + "; ip route show table all | grep 198.51.100.0/24");
    assertThat(get("192.0.2.101")).isEqualTo("n1");
    assertThat(List.of(get("192.0.2.102"), get("192.0.2.103"))).isSubsetOf(NODES);
  }

  @Test
  @Order(2)
  void forwardingWorksOrTheContainerIsNamedAsTheCause() {
    String setTtl = "nft --check 'table ip t { chain c { ip ttl set 1; }; }'";
    if (on("n1").attempt(setTtl).code() == 0) {
      on("n1").await("starling status --check");
      assertThat(doctor("n1")).contains("A forwarded packet has passed");
      return;
    }
    String cause = "this kernel lets no unprivileged container change a packet's header";
    for (String node : NODES) {
      assertThat(on(node).run("starling status")).contains(cause);
      assertThat(doctor(node)).contains(cause, "set connections.drain: 0s and remove balance");
    }
  }

  @Test
  @Order(3)
  void afterTheRemedyADrainMovesTheIpsAndARestartFailsNoRequest() {
    for (String node : NODES) {
      on(node).run("sed -i 's/drain: 5m/drain: 0s/; s/balance: true/address: owner/' " + SETTINGS);
      // After a reload, the drain that balance has implied would last five more minutes.
      on(node).run("systemctl restart starling");
    }
    awaitHealthy();
    on("n1").run("starling drain");
    pair.awaitServedBy("n2");
    on("n2").await(PRIMARY);
    on("n1").run("starling undrain");
    awaitHealthy();
    try (SteadyClient client = pair.startClient()) {
      on("n1").run("echo 'realtime: true' >>" + SETTINGS + "; systemctl restart starling");
      awaitHealthy();
      assertThat(client.take()).as(pair::logs).containsOnly("n1");
    }
  }

  @Test
  @Order(4)
  void theStatusAndTheDoctorNameTheContainerThatRefusesRealTime() {
    assertThat(on("n1").run("starling status"))
        .contains("realtime refused: this is an unprivileged container");
    assertThat(doctor("n1"))
        .contains("refuses real-time priority, because this is an unprivileged container")
        .contains("On the hypervisor, add 'lxc.prlimit.rtprio: 1'")
        .doesNotContain("CAP_SYS_NICE");
  }

  @Test
  @Order(5)
  void aPowerCutFailsOverAndResetsAnIdleClient() throws IOException {
    try (Socket idle = pair.lan().call(() -> connect("192.0.2.100"))) {
      // The peer learns of the connection within this time.
      Patience.pause(3_000);
      pair.cutPower("n1");
      assertThatThrownBy(() -> idle.getInputStream().read())
          .as(pair::logs)
          .isInstanceOf(SocketException.class);
    }
    pair.awaitServedBy("n2");
    on("n2").await(PRIMARY);
    for (String ip : List.of("192.0.2.101", "192.0.2.102", "192.0.2.103")) {
      assertThat(get(ip)).as(ip).isEqualTo("n2");
    }
  }

  private static Socket connect(String ip) throws IOException {
    var socket = new Socket(Proxy.NO_PROXY);
    socket.connect(new InetSocketAddress(InetAddress.ofLiteral(ip), 80), 8_000);
    socket.setSoTimeout(8_000);
    return socket;
  }

  private String doctor(String node) {
    return on(node).attempt("starling doctor").output().replaceAll("\\s+", " ");
  }

  private String get(String ip) {
    return pair.lan().call(() -> WebClient.get(ip));
  }

  private SystemdHost on(String node) {
    return pair.host(node);
  }

  private void awaitHealthy() {
    on("n1").await("starling status --check");
    pair.awaitServedBy("n1");
  }
}
