package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Takes real PostgreSQL through ordinary events, with the guide's settings. Two servers never
 * confirm writes at once, and no old primary returns.
 */
@Tag("packages")
@Tag("alone")
@Tag("long")
class PostgresPrimaryIT {
  private static final String SPEAKER = "$(cat /run/starling/pid)";
  private static final String START = "systemctl enable --now starling";
  private static final String AWAIT_END =
      "; timeout 60 tail --pid=" + SPEAKER + " -s 0.1 -f /dev/null";

  /** Sets {@code all} to the speaker, the postmaster and the postmaster's children. */
  private static final String PROCESSES =
      "p=$(head -n 1 /var/lib/postgresql/15/main/postmaster.pid); all=\""
          + SPEAKER
          + " $p $(pgrep -P $p)\"\n";

  @Test
  void aPair() throws IOException {
    play(List.of("n1", "n2"));
  }

  @Test
  void aTrio() throws IOException {
    play(List.of("n1", "n2", "n3"));
  }

  private static void play(List<String> nodes) throws IOException {
    try (var lab = new GuideLab(nodes.size())) {
      lab.boot();
      var hosts = new PostgresHosts(lab, nodes);
      pauseTheMachine(lab, hosts);
      restartWithATypo(lab, hosts);
      cutThePowerAndBoot(lab, hosts);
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
        PROCESSES
            + """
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

  private static void cutThePowerAndBoot(GuideLab lab, PostgresHosts hosts) {
    String node = hosts.primary();
    lab.network().onSwitch(Network.cut(node));
    hosts.run(node, PROCESSES + "kill -KILL $all || true" + AWAIT_END);
    hosts.awaitPromotion();
    // The machine's boot id stays, so the files that are valid for one boot must go.
    hosts.run(
        node, "rm -f /run/postgresql/primary /var/lib/starling/{release,restart,ring,states}-*");
    lab.network().heal();
    hosts.run(node, "/etc/init.d/postgresql start || true; " + START);
    awaitReturn(lab, hosts, node);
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
    awaitReturn(lab, hosts, node);
    hosts.judge("after a partition", 1);
  }

  private static void drainWithASlowDemotion(PostgresHosts hosts) {
    String node = hosts.primary();
    hosts.run(node, "sed -i '1a sleep 2' /etc/starling/demote; starling drain");
    hosts.awaitPromotion();
    hosts.run(node, "sed -i /^sleep/d /etc/starling/demote; starling undrain");
    hosts.judge("after a drain", 1);
  }

  /** The check cannot start either, so the IP leaves a database that still runs. */
  private static void limitTheTasks(GuideLab lab, PostgresHosts hosts) throws IOException {
    String node = hosts.primary();
    Path root = Path.of("/sys/fs/cgroup");
    Path group =
        (Files.exists(root.resolve("pids")) ? root.resolve("pids") : root).resolve(lab.prefix());
    Files.createDirectory(group);
    long pid = lab.speakerPid(node);
    Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
    Files.writeString(group.resolve("pids.max"), "1");
    boolean ended = Patience.within(Duration.ofSeconds(4), () -> ProcessHandle.of(pid).isEmpty());
    Files.writeString(group.resolve("pids.max"), "max");
    if (ended) {
      hosts.run(node, START);
    } else {
      hosts.awaitPromotion();
    }
    awaitReturn(lab, hosts, node);
    boolean moved = lab.on(node).attempt("starling owns db").code() != 0;
    assertThat(moved || ended).as(lab::logs).isTrue();
    if (moved) {
      hosts.awaitPromotion();
    }
    hosts.judge("after 4 s without a new task", moved ? 1 : 0);
  }

  private static void restartWithoutTheKey(PostgresHosts hosts) {
    hosts.run(
        hosts.primary(), "kill -USR1 " + SPEAKER + AWAIT_END + "; rm /etc/starling/key; " + START);
    hosts.awaitPromotion();
    hosts.judge("after a restart that failed", 1);
  }

  /** Waits for a speaker to rejoin, and for a failback that must not come. */
  private static void awaitReturn(GuideLab lab, PostgresHosts hosts, String node) {
    int count = hosts.nodes.size();
    lab.await(node, "starling status --check || true", count + " of " + count + " nodes are up");
    hosts.run(node, "sleep 5");
  }
}
