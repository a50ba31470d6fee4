package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The CPU priority of a packaged speaker under a real systemd, and that of its programs. */
@Steps
@Tag("packages")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class PriorityIT {
  /** The nice value and the policy of a program without any priority, as ps prints them. */
  private static final String ORDINARY = "0 TS";

  private final Plan plan = Plan.of(2);
  private final SystemdLab lab = new SystemdLab();
  private SystemdHost host;

  @BeforeAll
  void install(@TempDir Path folder) throws IOException {
    Path home = SystemdLab.needs();
    String given = System.getProperty("packages");
    Path packages = given == null ? folder.resolve("packages") : home.resolve(given);
    if (given == null) {
      Shell.in(home).run("bin/package --no-build --no-aot --output \"$1\"", packages);
    }
    host = lab.boot(home, plan, packages, folder, plan.firstOwner()).hosts().getFirst();
    host.run(
        """
        ip address flush dev lo scope global; ip route add default via $2
        dpkg --install /mnt/starling_*.deb
        cat >/usr/local/bin/note <<'END'
        #!/bin/sh
        echo $(ps -o ni=,cls= -p $$) >>/var/lib/starling/noted.$1
        END
        chmod +x /usr/local/bin/note
        cat >/etc/starling/starling.yaml <<END
        bind: $3
        oneNodeCluster: on
        keyFile: key
        services:
          - name: web
            ips: [$1]
            checks: [{exec: [note, check]}]
            onStateChange: [note, command]
        END
        mkdir /etc/systemd/system/starling.service.d
        umask 077; starling keygen >/etc/starling/key
        starling check
        """,
        plan.ipv4(),
        Plan.CLIENT_IPV4,
        Plan.ipv4Of(plan.firstOwner()));
  }

  @AfterAll
  void close() throws Exception {
    lab.close();
  }

  @Test
  @Order(1)
  void theUnitRaisesTheSpeakerAndNotItsPrograms() {
    assertThat(host.unit("Nice")).isEqualTo("-15");
    assertPriority("", "-15 TS", ORDINARY);
  }

  @Test
  @Order(2)
  void aSpeakerThatStartsWithoutPriorityRaisesItself() {
    assertPriority("Nice=0", "-15 TS", ORDINARY);
  }

  @Test
  @Order(3)
  void aChosenNiceValueStays() {
    assertPriority("Nice=3", "3 TS", "3 TS");
  }

  @Test
  @Order(4)
  void aSpeakerWithoutRootHasTheSamePriority() {
    host.run(
        "cd /usr/share/starling; sed -n 's/^#   //p' unprivileged.conf >/tmp/steps; bash -e /tmp/steps");
    assertPriority("", "-15 TS", ORDINARY);
  }

  @Test
  @Order(5)
  void aSpeakerThatMayNotRaiseItselfStillServes() {
    assertPriority("Nice=0", ORDINARY, ORDINARY);
  }

  private void assertPriority(String override, String speaker, String programs) {
    host.run(
        """
        systemctl stop starling; rm -f /var/lib/starling/noted.*
        printf '[Service]\\n%s\\n' "$1" >/etc/systemd/system/starling.service.d/nice.conf
        systemctl daemon-reload; systemctl start starling
        """,
        override);
    host.await(
        "starling owns web && cd /var/lib/starling && test -s noted.check -a -s noted.command");
    assertThat(host.run("sort -u /var/lib/starling/noted.*")).isEqualTo(programs);
    // The JDK's thread that waits for a program is created with it, and shares its priority.
    String threads =
        "ps -L -o ni=,cls=,comm= -p $1 | grep -v 'process reaper' | awk '{print $1, $2}' | sort -u";
    assertThat(host.run(threads, host.unit("MainPID"))).isEqualTo(speaker);
  }
}
