package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.PostgresHosts.AWAIT_END;
import static dev.starling.chaos.hosts.PostgresHosts.DATABASE;
import static dev.starling.chaos.hosts.PostgresHosts.SPEAKER;
import static dev.starling.chaos.hosts.PostgresHosts.START;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Takes real PostgreSQL through ordinary events, with the guide's settings. Two servers never
 * confirm writes at once, no old primary returns, and the client loses no commit.
 */
@Tag("packages")
@Tag("alone")
@Tag("long")
class PostgresPrimaryIT {
  private static final List<String> PAIR = List.of("n1", "n2");

  /** Gives the speaker a file system of its own, which can be filled and frozen. */
  private static final String STATE_DISK =
      """
      truncate -s 8M /run/state.img && mkfs.ext4 -q -m 0 /run/state.img
      mount -o loop /run/state.img /var/lib/starling
      """;

  private static final String FILL =
      "cd /var/lib/starling; for k in 1 2 3; do dd if=/dev/zero of=fill$k bs=1k || sync -f .; done";

  @Test
  void aPair() throws IOException {
    play(PAIR);
  }

  @Test
  void aTrio() throws IOException {
    play(List.of("n1", "n2", "n3"));
  }

  @Test
  void theLastPrimaryReturnsAfterEachLossOfPower() throws IOException {
    try (var lab = new GuideLab(2)) {
      lab.boot();
      var hosts = new PostgresHosts(lab, PAIR);
      bootBoth(hosts);
      hosts.judge("after a boot of both hosts, the standby first", 0);
      hosts.rebuild();

      hosts.cutThePower("n2");
      hosts.awaitOnlyCopy();
      rebootTheRouter(lab, hosts);
      hosts.boot("n2");
      hosts.awaitReturn("n2");
      bootBoth(hosts);
      hosts.judge("after a boot of both hosts, a returned standby first", 0);
      hosts.rebuild();

      hosts.cutThePower("n1");
      hosts.awaitPromotion();
      hosts.judge("after a failover", 1);
      rebootTheRouter(lab, hosts);
      hosts.crashTheDatabase();
      hosts.judge("after a crash of the only copy", 0);
      hosts.cutThePower("n2");
      hosts.boot("n2");
      hosts.judge("after a boot of the only copy", 0);
      hosts.cutThePower("n2");
      hosts.boot("n1");
      hosts.assertNotPromoted("n1");
      hosts.boot("n2");
      hosts.awaitReturn("n2");
      hosts.judge("after a boot of both hosts, the former primary first", 0);
    }
  }

  @Test
  void aStandbyIsNotPromotedBesideALivingPrimaryOrWithoutItsCommits() throws IOException {
    try (var lab = new GuideLab(2)) {
      lab.boot();
      var hosts = new PostgresHosts(lab, PAIR);
      hangTheSpeaker(hosts);
      hosts.rebuild();
      isolateThePorts(lab, hosts);
      hosts.rebuild();
      splitBetweenTwoRouters(lab, hosts);
      hosts.rebuild();
      returnTooOld(lab, hosts);
      hosts.rebuild();
      hosts.run("n1", "starling move db n2");
      hosts.judge("after a move", 1);
      hosts.refused("n2", "starling move db n1");
      hosts.judge("after a refused move to the old primary", 0);
    }
  }

  /** The standby's check fails long before the primary's, and the open sessions go on writing. */
  @Test
  void aHungPostmasterIsKilledBeforeItsStandbyIsPromoted() throws IOException {
    try (var lab = new GuideLab(2)) {
      lab.boot();
      var hosts = new PostgresHosts(lab, PAIR);
      // While the standby's check has only just begun to pass, the hosts doubt a failure for some
      // seconds. The primary then tries a restart in place first, which lasts for commandTimeout.
      Patience.pause(15_000);
      hosts.run("n1", "kill -STOP $(head -n 1 /var/lib/postgresql/15/main/postmaster.pid)");
      long beganNanos = System.nanoTime();
      hosts.awaitPromotion();
      System.out.printf("promoted after %.0f ms%n", Millis.between(beganNanos, System.nanoTime()));
      hosts.judge("after a hang of the postmaster", 1);
      hosts.rebuild();
    }
  }

  @Test
  void aFailedPrivateNetworkPromotesNoStandby() throws IOException {
    try (var lab = new GuideLab(2)) {
      lab.boot();
      lab.network().addNetworkBehind();
      String peers =
          """
          sed -i 's/192.0.2.11/%s/; s/192.0.2.12/%s/' /etc/starling/starling.yaml
          echo '    interfaces: [eth0]' >>/etc/starling/starling.yaml
          """
              .formatted(Plan.backIpv4Of("n1"), Plan.backIpv4Of("n2"));
      var hosts = new PostgresHosts(lab, PAIR, peers);
      String port = "link set " + Network.backPort("n2");

      lab.network().onSwitch(port + " nomaster\n");
      hosts.assertNotPromoted("n2");
      hosts.judge("while the private network has failed", 0);
      lab.network().onSwitch(port + " master back0\n");
      hosts.awaitReturn("n2");
      hosts.judge("after the return of the private network", 0);
    }
  }

  @Test
  void aFullOrHungStateDiskBlocksNoHandover() throws IOException {
    try (var lab = new GuideLab(2)) {
      lab.boot();
      var hosts = new PostgresHosts(lab, PAIR, STATE_DISK);
      hosts.run("n1", FILL);
      hosts.run("n1", "starling pause db --for 1m; starling resume db; starling drain");
      hosts.judge("after a drain with a full disk", 1);
      hosts.run("n1", "rm /var/lib/starling/fill?; starling undrain");
      hosts.rebuild();

      whileTheDiskHangs(
          hosts,
          "n2",
          () -> {
            hosts.crashTheDatabase();
            hosts.awaitPromotion();
            hosts.judge("after a crash of a primary whose disk hangs", 1);
          });
      hosts.rebuild();

      // A host that cannot store its term would not know after a boot that it was promoted.
      whileTheDiskHangs(
          hosts,
          "n2",
          () -> {
            hosts.cutThePower("n1");
            hosts.assertNotPromoted("n2");
          });
      hosts.awaitPromotion();
      hosts.judge("after the return of the standby's disk", 1);
    }
  }

  private static void whileTheDiskHangs(PostgresHosts hosts, String node, Runnable events) {
    hosts.run(node, "mountpoint /var/lib/starling; fsfreeze --freeze /var/lib/starling");
    try {
      events.run();
    } finally {
      hosts.run(node, "fsfreeze --unfreeze /var/lib/starling");
    }
  }

  private static void bootBoth(PostgresHosts hosts) {
    hosts.cutThePower(hosts.standby());
    hosts.cutThePower(hosts.primary());
    hosts.boot(hosts.standby());
    hosts.assertNotPromoted(hosts.standby());
    hosts.boot(hosts.primary());
    hosts.awaitReturn(hosts.primary());
  }

  /** The other host is off. A demotion would show as a new start of the server. */
  private static void rebootTheRouter(GuideLab lab, PostgresHosts hosts) {
    String server = "head -n 1 /var/lib/postgresql/15/main/postmaster.pid";
    String before = hosts.run(hosts.primary(), server);
    // The primary writes its standby off after takeoverDelay.
    Patience.pause(4_000);
    lab.network().onSwitch(Network.cut("client"));
    Patience.pause(8_000);
    lab.network().onSwitch(Network.join("client"));
    hosts.judge("after a reboot of the router while " + hosts.standby() + " is off", 0);
    assertThat(hosts.run(hosts.primary(), server)).as(lab::logs).isEqualTo(before);
  }

  private static void hangTheSpeaker(PostgresHosts hosts) {
    hosts.run(hosts.primary(), "kill -STOP " + SPEAKER);
    // Twice, to outlast the stall grace and systemd's watchdog, which then does this.
    hosts.assertNotPromoted(hosts.standby());
    hosts.assertNotPromoted(hosts.standby());
    hosts.run(hosts.primary(), "kill -KILL " + SPEAKER + AWAIT_END + "; " + START);
    hosts.awaitReturn(hosts.primary());
    hosts.judge("after a hang of the primary's speaker", 0);
  }

  /** Both hosts reach the router, which forwards between them as a real one does. */
  private static void isolateThePorts(GuideLab lab, PostgresHosts hosts) {
    hosts.run(GuideLab.CLIENT, "echo 1 >/proc/sys/net/ipv4/ip_forward");
    lab.network().rule(Network.part("n1", "n2"));
    hosts.assertNotPromoted(hosts.standby());
    lab.network().heal();
    hosts.awaitReturn(hosts.standby());
    hosts.judge("after isolated ports", 0);
  }

  /** The standby's side has the backup router, which takes the gateway's address after 3 s. */
  private static void splitBetweenTwoRouters(GuideLab lab, PostgresHosts hosts) {
    Namespace backup = lab.network().attach("backup", Plan.OBSERVER);
    lab.network().rule(Network.island(List.of(hosts.standby(), "backup")));
    Patience.pause(3_000);
    // Both routers of a VRRP group answer from one hardware address.
    backup.ip("link set eth0 address %s\n".formatted(Plan.macOf(Plan.CLIENT)));
    backup.ip("address add 192.0.2.1/24 dev eth0\n");
    lab.network().onSwitch("link set br0 type bridge ageing_time 0\n");
    hosts.assertNotPromoted(hosts.standby());
    lab.network().detach("backup");
    lab.network().heal();
    hosts.awaitReturn(hosts.standby());
    hosts.judge("after a split between two routers", 0);
  }

  private static void returnTooOld(GuideLab lab, PostgresHosts hosts) {
    String primary = hosts.primary();
    String standby = hosts.standby();
    hosts.cutThePower(standby);
    hosts.awaitOnlyCopy();
    hosts.sql(primary, "ALTER SYSTEM SET wal_keep_size = 0", "SELECT pg_reload_conf()");
    for (int segment = 0; segment < 3; segment++) {
      hosts.sql(primary, "SELECT pg_switch_wal()", "CHECKPOINT");
    }
    hosts.sql(primary, "ALTER SYSTEM RESET wal_keep_size", "SELECT pg_reload_conf()");
    hosts.boot(standby);
    lab.await(standby, "cat /var/log/postgresql/*.log", "has already been removed");
    hosts.awaitReturn(standby);
    lab.await(standby, "starling status --json", "standby_unfit");
    hosts.refused(primary, "starling drain");
    hosts.refused(primary, "starling move db " + standby);
    hosts.judge("after a refused drain to a standby that is too old", 0);
    hosts.crashTheDatabase();
    hosts.judge("after a crash beside a standby that is too old", 0);
  }

  private static void play(List<String> nodes) throws IOException {
    try (var lab = new GuideLab(nodes.size())) {
      lab.boot();
      var hosts = new PostgresHosts(lab, nodes);
      pauseTheMachine(lab, hosts);
      restartWithATypo(lab, hosts);
      cutThePowerAndBoot(hosts);
      hosts.rebuild();
      cutOff(lab, hosts);
      hosts.rebuild();
      drainWithASlowDemotion(hosts);
      hosts.rebuild();
      limitTheTasks(lab, hosts);
      hosts.rebuild();
      restartWithoutTheKey(hosts);
    }
  }

  private static void pauseTheMachine(GuideLab lab, PostgresHosts hosts) {
    // One script, so that a busy machine does not prolong the pause. The qdisc silences the kernel.
    hosts.run(
        hosts.primary(),
        DATABASE
            + """
            all="$(cat /run/starling/pid) $database"
            kill -STOP $all || true; tc qdisc add dev eth0 root pfifo limit 0
            sleep 1
            tc qdisc del dev eth0 root; kill -CONT $all || true
            sleep 6
            """);
    lab.await(hosts.primary(), "starling status --check", "healthy");
    hosts.judge("after a pause of 1 s", 0);
  }

  private static void restartWithATypo(GuideLab lab, PostgresHosts hosts) {
    String node = hosts.primary();
    hosts.run(node, "echo 'witnes: [192.0.2.1]' >>/etc/starling/starling.yaml");
    hosts.run(node, "kill -USR1 " + SPEAKER + AWAIT_END + "; " + START);
    lab.await(node, "starling owns db && { starling status --check || true; }", "refused");
    hosts.run(node, "sed -i /^witnes/d /etc/starling/starling.yaml");
    lab.await(node, "starling status --check", "healthy");
    hosts.judge("after a restart with a faulty file", 0);
  }

  private static void cutThePowerAndBoot(PostgresHosts hosts) {
    String node = hosts.primary();
    hosts.cutThePower(node);
    hosts.awaitPromotion();
    hosts.boot(node);
    hosts.awaitReturn(node);
    hosts.judge("after the boot of the old primary", 1);
  }

  /** Of three hosts, the primary keeps the router. In a pair, the router would decide for it. */
  private static void cutOff(GuideLab lab, PostgresHosts hosts) {
    String node = hosts.primary();
    lab.network()
        .rule(Network.island(hosts.nodes.size() > 2 ? List.of(node, "client") : List.of(node)));
    hosts.awaitPromotion();
    hosts.run(node, "! starling owns db");
    lab.network().heal();
    hosts.awaitReturn(node);
    hosts.judge("after a partition", 1);
  }

  private static void drainWithASlowDemotion(PostgresHosts hosts) {
    String node = hosts.primary();
    hosts.run(node, "sed -i '1a sleep 2' /etc/starling/demote; starling drain");
    hosts.awaitPromotion();
    hosts.run(node, "sed -i /^sleep/d /etc/starling/demote; starling undrain");
    hosts.judge("after a drain", 1);
  }

  /**
   * The check cannot start either. After the guide's {@code fall} of 8 s, the IP leaves a database
   * that still runs.
   */
  private static void limitTheTasks(GuideLab lab, PostgresHosts hosts) throws IOException {
    String node = hosts.primary();
    Path root = Path.of("/sys/fs/cgroup");
    Path group =
        (Files.exists(root.resolve("pids")) ? root.resolve("pids") : root).resolve(lab.prefix());
    Files.createDirectory(group);
    long pid = lab.speakerPid(node);
    Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
    Files.writeString(group.resolve("pids.max"), "1");
    boolean ended = Patience.within(Duration.ofSeconds(12), () -> ProcessHandle.of(pid).isEmpty());
    Files.writeString(group.resolve("pids.max"), "max");
    if (ended) {
      hosts.run(node, START);
    } else {
      hosts.awaitPromotion();
    }
    hosts.awaitReturn(node);
    boolean moved = lab.on(node).attempt("starling owns db").code() != 0;
    assertThat(moved || ended).as(lab::logs).isTrue();
    if (moved) {
      hosts.awaitPromotion();
    }
    hosts.judge("after 12 s without a new task", moved ? 1 : 0);
  }

  private static void restartWithoutTheKey(PostgresHosts hosts) {
    hosts.run(
        hosts.primary(), "kill -USR1 " + SPEAKER + AWAIT_END + "; rm /etc/starling/key; " + START);
    hosts.awaitPromotion();
    hosts.judge("after a restart that failed", 1);
  }
}
