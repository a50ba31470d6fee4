package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.PostgresHosts.DATABASE;
import static dev.starling.chaos.hosts.PostgresHosts.START;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Starling cannot know whether a host has the data, or whether it still writes. A promotion must
 * then wait, so that the client loses no commit and two servers never confirm writes at once.
 */
@Tag("packages")
@Tag("alone")
@Tag("long")
class PostgresUnknownsIT {
  private static final List<String> PAIR = List.of("n1", "n2");
  private static final String SETTINGS = " /etc/starling/starling.yaml";
  private static final String KEEP = "cp" + SETTINGS + " /run/guide.yaml";
  private static final String RESTORE = "cp /run/guide.yaml" + SETTINGS;
  private static final String STOP = "systemctl disable --now starling";
  private static final String FORGET = "rm -rf /var/lib/starling/* /run/starling/control/*";
  private static final String PRIMARY_CONF = " /etc/postgresql/15/main/conf.d/primary.conf";

  private static final String WITHOUT_THE_SERVICE =
      "sed -i '/name: db/,$c\\  - {name: web, ips: [192.0.2.101]}'" + SETTINGS;

  /** The server passes its health check, but copies nothing. */
  private static final String BROKEN_STANDBY =
      """
      pg_ctlcluster 15 main stop -m immediate || true
      cd /var/lib/postgresql/15/main
      rm -f /etc/postgresql/15/main/conf.d/primary.conf
      sed -i /^primary_conninfo/d postgresql.auto.conf
      runuser -u postgres -- touch standby.signal
      pg_ctlcluster 15 main start
      """;

  private static final String REINSTALL =
      """
      pg_dropcluster 15 main --stop
      pg_createcluster 15 main --start -- --no-sync
      """;

  private static final String HANG_FOR_GOOD =
      """
      sed -i '1a exit 1' /etc/starling/demote
      kill -STOP $(head -n 1 /var/lib/postgresql/15/main/postmaster.pid)
      """;

  private static final String REPAIR = "sed -i '/^exit 1$/d' /etc/starling/demote";

  /** The test plays the controller, which cuts the power when it is asked to. */
  private static final String FENCE =
      """
      install /dev/stdin /etc/starling/fence <<'END'
      #!/bin/sh
      echo $STARLING_PEER >/run/asked
      until [ -e /run/off ]; do sleep 0.1; done
      END
      echo 'fenceCommand: [/etc/starling/fence]' >>/etc/starling/starling.yaml
      """;

  @Test
  void aHostThatMayLackTheDataIsNotPromoted() throws IOException {
    try (var lab = new GuideLab(2)) {
      lab.boot();
      var hosts = new PostgresHosts(lab, PAIR, KEEP);
      addTheServiceToABrokenStandbyFirst(lab, hosts);
      hosts.rebuild();
      rebootTheNewPrimaryWithoutAStandbyCheck(lab, hosts);
      removeTheServiceAndAddItAgain(lab, hosts);
      reinstallThePreferredHost(hosts);
    }
  }

  @Test
  void aFailedCommandLosesNoCommit() throws IOException {
    try (var lab = new GuideLab(2)) {
      lab.boot();
      var hosts = new PostgresHosts(lab, PAIR);
      failTheLastStepOfAPromotion(lab, hosts);
      hosts.rebuild();
      failADemotionWithoutAFence(lab, hosts);
      PAIR.forEach(node -> hosts.run(node, FENCE));
      hosts.rebuild();
      failADemotionWithAFence(lab, hosts);
    }
  }

  private static void addTheServiceToABrokenStandbyFirst(GuideLab lab, PostgresHosts hosts) {
    hosts.run("n2", BROKEN_STANDBY);
    hosts.awaitOnlyCopy();
    // Both hosts are now as they were before Starling managed their database.
    hosts.run("n1", "rm" + PRIMARY_CONF + " /run/postgresql/primary");
    for (String node : List.of("n2", "n1")) {
      hosts.run(node, String.join("\n", STOP, FORGET, WITHOUT_THE_SERVICE));
    }
    PAIR.forEach(node -> hosts.run(node, START));
    lab.await("n2", "starling status --check", "2 of 2 nodes are up");

    hosts.run("n2", RESTORE);
    hosts.assertNotPromoted("n2");
    hosts.run("n1", RESTORE);
    hosts.judge("after a new service has come to a broken standby first", 0);
  }

  private static void rebootTheNewPrimaryWithoutAStandbyCheck(GuideLab lab, PostgresHosts hosts) {
    for (String node : PAIR) {
      hosts.run(node, "sed -i '/when: standby/d; /onStandbyChange/d'" + SETTINGS);
      lab.await(node, "! grep -q onStandbyChange <<<\"$(starling status --json)\"", "");
    }
    hosts.awaitFitStandbys();
    hosts.cutThePower("n1");
    hosts.awaitPromotion();
    hosts.judge("after a failover without a standby check", 1);

    hosts.run("n1", BROKEN_STANDBY + "pg_ctlcluster 15 main stop");
    hosts.boot("n1");
    hosts.awaitReturn("n1");
    hosts.refused("n2", "starling status --check -o nagios");
    hosts.cutThePower("n2");
    hosts.assertNotPromoted("n1");
    hosts.boot("n2");
    hosts.judge("after a reboot of the new primary without a standby check", 0);
  }

  /** n1 is the preferred host and healthy, but has the data of an earlier term. */
  private static void removeTheServiceAndAddItAgain(GuideLab lab, PostgresHosts hosts) {
    PAIR.forEach(node -> hosts.run(node, WITHOUT_THE_SERVICE));
    lab.await("n2", "pg_lsclusters", "down");
    hosts.run("n1", RESTORE);
    hosts.assertNotPromoted("n1");
    hosts.run("n2", RESTORE);
    hosts.judge("after the service has left the files and returned", 0);
  }

  /** Another key keeps the speaker from joining, and its empty database is writable. */
  private static void reinstallThePreferredHost(PostgresHosts hosts) {
    String otherKey = "echo the-key-of-a-new-installation >/etc/starling/key";
    hosts.run("n1", String.join("\n", STOP, FORGET, REINSTALL, otherKey, START));
    Patience.pause(10_000);
    hosts.assertNotPromoted("n1");
    hosts.run("n1", "test ! -e" + PRIMARY_CONF);
    hosts.refused("n1", "starling promote");
    hosts.judge("beside a reinstalled host that cannot join", 0);
  }

  private static void failTheLastStepOfAPromotion(GuideLab lab, PostgresHosts hosts) {
    hosts.run("n2", "sed -i '1a trap \"exit 1\" EXIT' /etc/starling/promote");
    hosts.refused("n1", "starling move db n2");
    lab.await("n2", "cat /var/log/postgresql/*.log", "selected new timeline");
    lab.await("n2", "pg_lsclusters", "down");
    // The writer on n2 does not use the IP, so it has reached the server that was given up.
    hosts.run("n2", "sed -i /^trap/d /etc/starling/promote; : >/run/confirmed");
    hosts.judge("after a promotion whose last step failed", 0);
  }

  private static void failADemotionWithoutAFence(GuideLab lab, PostgresHosts hosts) {
    hangThePrimary(hosts);
    lab.await("n2", "starling status --json", "onRelease has failed on n1");
    hosts.assertNotPromoted("n2");
    assertThat(hosts.refused("n2", "starling status --check -o nagios")).contains("CRITICAL");
    assertThat(hosts.refused("n2", "starling promote")).contains("--force");

    hosts.run("n1", DATABASE + "kill -KILL $database || true");
    hosts.run("n2", "starling promote --force");
    hosts.judge("after a failed demotion and a forced promotion", 1);
    hosts.run("n1", REPAIR);
    lab.await("n1", "test ! -e /run/postgresql/primary", "");
  }

  private static void failADemotionWithAFence(GuideLab lab, PostgresHosts hosts) {
    hangThePrimary(hosts);
    lab.await("n1", "cat /run/asked", "n2");
    hosts.assertNotPromoted("n1");

    hosts.cutThePower("n2");
    hosts.run("n1", "touch /run/off");
    hosts.judge("after a failed demotion and a fence", 1);
  }

  private static void hangThePrimary(PostgresHosts hosts) {
    // Beside a standby that has only just started, the primary would try a restart in place first.
    Patience.pause(15_000);
    hosts.run(hosts.primary(), HANG_FOR_GOOD);
  }
}
