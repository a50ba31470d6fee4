package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.GuideLab.CLIENT;
import static dev.starling.chaos.hosts.PostgresHosts.DATABASE;
import static dev.starling.chaos.hosts.PostgresHosts.PSQL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * A failover costs a new copy of the database, so ordinary events must cause none. After each case
 * n1 is still the primary, and n2 becomes fit without a person.
 */
@Tag("packages")
@Tag("alone")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresEventsIT {
  private static final String REBUILD = "/etc/starling/rebuild-standby";
  private static final String START_DATABASE = "pg_ctlcluster 15 main start";
  private static final String KILL_DATABASE = DATABASE + "kill -KILL $database || true";
  private static final String SERVER = "head -n 1 /var/lib/postgresql/15/main/postmaster.pid";

  /** It runs on the standby's host and confirms each commit, so it looks much like the standby. */
  private static final String BACKUP =
      """
      mkdir /run/wal
      source='-d postgresql://replicator:secret-1@192.0.2.100 --slot backup'
      pg_receivewal $source --create-slot
      setsid --fork pg_receivewal $source --synchronous --no-loop -D /run/wal >/dev/null 2>&1
      """;

  /** The restart outlasts the health check, as that of a large server does. */
  private static final String LIBRARY_UPDATE =
      """
      cat >/etc/apt/apt.conf.d/99needrestart <<'END'
      DPkg::Post-Invoke {"pg_ctlcluster 15 main stop; sleep 12; pg_ctlcluster 15 main start";};
      END
      cd /run && mkdir -p -m 755 library library/DEBIAN
      printf '%s\\n' 'Package: library' 'Version: 1' 'Architecture: all' 'Maintainer: test' \\
        'Description: test' >library/DEBIAN/control
      dpkg-deb --build library
      apt-get -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=/dev/null \\
        install --yes ./library.deb
      """;

  private GuideLab lab;
  private PostgresHosts hosts;

  @BeforeAll
  void followTheGuide() throws IOException {
    lab = new GuideLab(2);
    lab.boot();
    hosts = new PostgresHosts(lab, List.of("n1", "n2"));
  }

  @AfterAll
  void closeTheLab() {
    lab.close();
  }

  @BeforeEach
  void awaitTheStandby() {
    hosts.awaitFitStandbys();
  }

  @Test
  void aKilledSessionCausesNoFailover() {
    String server = hosts.run("n1", SERVER);
    hosts.run("n1", "kill -KILL $(pgrep -f '^postgres: .* app app 192' | head -n 1)");
    lab.await("n1", "cat /var/log/postgresql/*.log", "reinitializing");
    hosts.assertNotPromoted("n2");

    assertThatThePairIsWhole("after a killed session");
    assertThat(hosts.run("n1", SERVER)).isEqualTo(server);
  }

  @Test
  void aLibraryUpdateCausesNoFailover() {
    String server = hosts.run("n1", SERVER);
    hosts.run("n1", LIBRARY_UPDATE);

    assertThatThePairIsWhole("after a library update");
    assertThat(hosts.run("n1", SERVER)).isNotEqualTo(server);
  }

  @Test
  void aPauseOfTheSwitchCausesNoFailover() {
    lab.network().onSwitch("link set br0 down\n");
    Patience.pause(5_000);
    lab.network().onSwitch("link set br0 up\n");
    hosts.assertNotPromoted("n2");

    assertThatThePairIsWhole("after a pause of the switch");
  }

  @Test
  void aBackupStreamNeitherBlocksCommitsNorStandsInForTheStandby() {
    hosts.run("n2", BACKUP);
    String backup =
        "\"SELECT sync_state FROM pg_stat_replication WHERE application_name = 'pg_receivewal'\"";
    lab.await("n1", PSQL + backup, "async");

    hosts.run("n2", KILL_DATABASE);
    String insert = "psql postgresql://app:secret-2@192.0.2.100/app -c 'CREATE TABLE waits ()'";
    assertThat(lab.on(CLIENT).attempt("timeout 3 " + insert).code()).isEqualTo(124);
    hosts.awaitOnlyCopy();
    hosts.judge("after the death of the standby's PostgreSQL", 0);
    assertThat(hosts.run("n1", "starling status")).doesNotContain("(fit)");

    // The backup is now the older stream, which a wildcard would choose.
    hosts.run("n2", "pkill -STOP -x pg_receivewal; " + START_DATABASE);
    assertThatThePairIsWhole("beside a backup that hangs");
    hosts.run("n2", "pkill -KILL -x pg_receivewal");
  }

  /** Commits wait only once the checkpointer has read the setting, which a busy one does late. */
  @Test
  void aStandbyIsNotFitBeforeCommitsWaitForItAndMayDieMeanwhile() {
    hosts.run("n2", KILL_DATABASE);
    hosts.awaitOnlyCopy();
    hosts.run("n1", "pkill -STOP -f '^postgres: .*checkpointer'");
    try {
      hosts.run("n2", START_DATABASE);
      lab.await("n1", PSQL + "\"SELECT '=' || sync_state FROM pg_stat_replication\"", "=sync");
      Patience.pause(8_000);
      assertThat(hosts.run("n1", "starling status")).doesNotContain("(fit)");
      hosts.judge("while the checkpointer is busy", 0);
      hosts.run("n2", KILL_DATABASE);
    } finally {
      hosts.run("n1", "pkill -CONT -f '^postgres: .*checkpointer'");
    }
    hosts.awaitOnlyCopy();
    hosts.judge("after the standby has died during its return", 0);

    hosts.run("n2", START_DATABASE);
    assertThatThePairIsWhole("after the standby's return");
  }

  @Test
  void aRebuildDeletesNoDataUnlessItHasACopy() {
    assertThat(hosts.refused("n1", REBUILD)).contains("this host is the primary");

    hosts.run("n2", "touch /var/lib/postgresql/15/main/old");
    String fromItself = "sed s/PGHOST=192.0.2.100/PGHOST=localhost/ " + REBUILD;
    // The standby stands for a source that is no primary. `ip` accepts no name.
    assertThat(hosts.refused("n2", fromItself + " | sed 's/to $PGHOST/to 192.0.2.100/' | sh -e"))
        .contains("no primary answers");
    assertThat(hosts.refused("n2", "sed s/secret-1/wrong/ " + REBUILD + " | sh -e"))
        .contains("no primary answers");

    hosts.run("n1", "install -m 600 /dev/null /var/lib/postgresql/15/main/unreadable");
    assertThat(hosts.refused("n2", REBUILD)).contains("Permission denied");
    hosts.run("n1", "rm /var/lib/postgresql/15/main/unreadable");
    hosts.run("n2", "test -e /var/lib/postgresql/15/main/old");

    hosts.run("n2", REBUILD + "; test ! -e /var/lib/postgresql/15/main/old");
    assertThatThePairIsWhole("after a rebuild");
  }

  private void assertThatThePairIsWhole(String event) {
    hosts.awaitWrites();
    hosts.awaitFitStandbys();
    hosts.judge(event, 0);
  }
}
