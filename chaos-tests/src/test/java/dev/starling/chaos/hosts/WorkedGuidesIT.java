package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.GuideLab.CLIENT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of the worked guides against Debian's servers, and watches as a client. */
@Tag("packages")
@Tag("alone")
@Tag("long")
class WorkedGuidesIT {
  private static final Executor THREADS = task -> Thread.ofPlatform().daemon().start(task);
  private static final String DIG = "dig +short +tries=1 @192.0.2.53 ";
  private static final String CURL = "curl -fsS -m 80 -i http://192.0.2.100/";
  private static final String PSQL = "psql -qAt postgresql://app:secret-2@192.0.2.100/app -c ";
  private static final String LOCAL_PSQL = "runuser -u postgres -- psql -qAt app -c ";

  /** As on a busy host, the old owner's address is gone before the new owner loads its copy. */
  private static final String SLOW_COMMIT =
      """
      cat >/usr/local/bin/conntrackd <<'END'
      #!/bin/sh
      [ "$1" != -c ] || sleep 0.5
      exec /usr/sbin/conntrackd "$@"
      END
      chmod 755 /usr/local/bin/conntrackd
      """;

  /** Installs a package that stops and starts PostgreSQL, as the server's own does. */
  private static final String UPGRADE =
      """
      cd /run && mkdir -p upgrade/DEBIAN
      printf '%s\\n' 'Package: upgrade' 'Version: 1' 'Architecture: all' 'Maintainer: test' \\
        'Description: test' >upgrade/DEBIAN/control
      printf '%s\\n' '#!/bin/sh -e' '/etc/init.d/postgresql stop' 'sleep 8' \\
        '/etc/init.d/postgresql start' >upgrade/DEBIAN/postinst
      chmod 755 upgrade/DEBIAN upgrade/DEBIAN/postinst
      dpkg-deb --build upgrade
      apt-get -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=/dev/null \\
        install --yes ./upgrade.deb
      """;

  @Test
  void theOtherResolverAnswersFromTheServiceIp() throws IOException {
    // n1 stands for Ubuntu, where systemd-resolved listens on this address.
    var stub = new InetSocketAddress("127.0.0.53", 53);
    try (var lab = new GuideLab(2);
        var _ = lab.network().node("n1").call(() -> new DatagramSocket(stub));
        var _ =
            lab.network()
                .node("n1")
                .call(() -> new ServerSocket(stub.getPort(), 1, stub.getAddress()))) {
      lab.boot();
      var guide = new Guide("resolvers.md", lab);
      guide.follow("Configure Unbound");
      guide.follow("Configure Starling");
      guide.follow("Planned work");
      lab.await(CLIENT, DIG + "id.server CH TXT", "n1");

      guide.follow("Fail over");

      // dig discards a reply from another address.
      assertThat(lab.on(CLIENT).run(DIG + "www.home.arpa")).isEqualTo("192.0.2.80");
      assertThat(lab.on(CLIENT).run(DIG + "+tcp id.server CH TXT")).isEqualTo("\"n2\"");
      lab.on("n1").run("systemctl start unbound");
      lab.await(CLIENT, DIG + "id.server CH TXT", "n1");
      lab.on("n1").run("unbound-control local_data_remove www.home.arpa");
      lab.await(CLIENT, DIG + "id.server CH TXT", "n2");
      lab.await("n1", "starling why dns", "NXDOMAIN");
      assertThat(guide.notFollowed()).isEmpty();
    }
  }

  @Test
  void aDownloadOutlastsPlannedWorkOnHaproxyAndTheOtherHostServesAfterAFailure()
      throws IOException {
    var begun = new CompletableFuture<Boolean>();
    var mayEnd = new CompletableFuture<Boolean>();
    try (var lab = new GuideLab(2)) {
      lab.boot();
      lab.on(CLIENT).run("for web in 21 22; do ip address add 192.0.2.$web/24 dev eth0; done");
      HttpServer web =
          lab.network().client().call(() -> HttpServer.create(new InetSocketAddress(8080), 0));
      web.setExecutor(THREADS);
      web.createContext("/", exchange -> reply(exchange, () -> {}));
      web.createContext(
          "/slow",
          exchange ->
              reply(
                  exchange,
                  () -> {
                    begun.complete(true);
                    mayEnd.join();
                  }));
      web.start();
      try {
        var guide = new Guide("haproxy.md", lab);
        new Guide("firewalls.md", lab).follow("nftables");
        guide.follow("Configure HAProxy");
        guide.follow("Configure Starling");
        var download = supplyAsync(() -> lab.on(CLIENT).run(CURL + "slow"), THREADS);
        await(begun);

        var work = runAsync(() -> guide.follow("Planned work"), THREADS);
        lab.await(CLIENT, CURL, "x-proxy: n2");
        assertThat(work).as("the drain waits for the download").isNotDone();
        mayEnd.complete(true);
        assertThat(await(download)).contains("x-proxy: n1").endsWith("first half, second half");
        await(work);
        lab.await(CLIENT, CURL, "x-proxy: n1");

        guide.follow("Fail over");

        assertThat(lab.on(CLIENT).run(CURL)).contains("x-proxy: n2").endsWith("second half");
        assertThat(guide.notFollowed()).isEmpty();
      } finally {
        mayEnd.complete(true);
        web.stop(0);
      }
    }
  }

  @Test
  void thePromotedStandbyHasEveryCommitAndTheOldPrimaryConfirmsNone() throws IOException {
    try (var lab = new GuideLab(2)) {
      lab.boot();
      Guide guide = PostgresHosts.prepare(lab, List.of("n1", "n2"));
      for (String node : List.of("n1", "n2")) {
        lab.on(node).run("echo 'connections: {reset: true}' >>/etc/starling/starling.yaml");
      }
      guide.follow("Start the primary");
      var waiting =
          supplyAsync(() -> lab.on(CLIENT).attempt(PSQL + "'SELECT pg_sleep(600)'"), THREADS);
      guide.follow("Build the standby", Map.of("the primary", "n1", "the standby", "n2"));
      lab.on(CLIENT).run(PSQL + "'CREATE TABLE t (n int); INSERT INTO t VALUES (1)'");
      lab.await("n1", "starling status", "n2 (fit)");
      // The successor may not know a younger connection.
      String old = "query LIKE 'SELECT pg_sleep%' AND now() - query_start > '6 s'";
      lab.await(
          "n1", LOCAL_PSQL + "\"SELECT 'old' FROM pg_stat_activity WHERE " + old + '"', "old");

      lab.network().onSwitch(Network.cut("n1"));
      Shell.Result late = lab.on("n1").attempt("timeout 80 " + insert(LOCAL_PSQL, 99));
      guide.follow("Fail over");

      assertThat(late.code()).as("a commit on the old primary: " + late.output()).isEqualTo(2);
      assertThat(await(waiting).output()).containsAnyOf("reset by peer", "closed the connection");
      assertCommits(lab, 2, "1\n2");
      lab.network().heal();
      lab.await("n1", "pg_lsclusters", "down");

      Map<String, String> swapped = Map.of("the primary", "n2", "the standby", "n1");
      guide.follow("Build the standby", swapped);
      assertCommits(lab, 3, "1\n2\n3");
      assertThat(lab.on("n1").run(LOCAL_PSQL + "'SELECT pg_is_in_recovery()'")).endsWith("t");

      lab.await("n2", "starling status --check", "2 of 2 nodes are up");

      guide.follow("Restart or upgrade PostgreSQL", swapped);
      for (String node : List.of("n1", "n2")) {
        lab.on(node).run(UPGRADE);
      }
      lab.await("n2", LOCAL_PSQL + "'SELECT sync_state FROM pg_stat_replication'", "sync");
      lab.on("n2").run("starling owns db");
      assertThat(lab.on("n2").run("starling status --json")).doesNotContain("service_paused");
      lab.await("n2", "starling status", "n1 (fit)");

      guide.follow("Work on a host", swapped);
      lab.await(CLIENT, PSQL + "'SELECT pg_is_in_recovery()'", "f");
      lab.await("n2", "pg_lsclusters", "down");
      assertCommits(lab, 4, "1\n2\n3\n4");
      assertThat(lab.on("n2").attempt(lab.adapt("pg_ctlcluster 15 main start")).code())
          .as("the start of the old primary")
          .isNotZero();

      Map<String, String> first = Map.of("the primary", "n1", "the standby", "n2");
      guide.follow("Build the standby", first);
      guide.follow("Remove Starling", first);
      assertCommits(lab, 5, "1\n2\n3\n4\n5");
      assertThat(guide.notFollowed()).isEmpty();
    }
  }

  @Test
  void aMasqueradedDownloadSurvivesADrainAndAPowerCutOfTheGateway() throws IOException {
    try (var lab = new GuideLab(3)) {
      lab.boot();
      Namespace provider = connectProvider(lab);
      Namespace client = lab.network().client();
      lab.on("n1").run("ip address add 203.0.113.11/32 dev lo");
      client.ip("route add 203.0.113.11 via 192.0.2.11\n");
      var guide = new Guide("gateways.md", lab);
      guide.follow("Configure the hosts");
      guide.follow("Keep masqueraded connections");
      guide.follow("Start");
      assertThat(guide.notFollowed()).isEmpty();
      lab.on("n2").run(SLOW_COMMIT);
      lab.await("n1", "ip address", "198.51.100.2/");
      try (var _ = lab.network().node("n1").call(() -> new ServerSocket(22));
          var _ = client.call(() -> new Socket("203.0.113.11", 22));
          var listener = provider.call(() -> new ServerSocket(80));
          var download = client.call(() -> new Socket("198.51.100.1", 80));
          var server = listener.accept()) {
        assertThat(server.getInetAddress().getHostAddress()).isEqualTo("198.51.100.2");
        lab.await("n2", "conntrackd -e", "ESTABLISHED src=192.0.2.250 dst=198.51.100.1 ");
        assertThat(lab.on("n1").run("conntrackd -i"))
            .as("the entries that onRelease deletes")
            .doesNotContain("203.0.113.11");

        lab.on("n1").run("starling drain");
        assertDownloads(lab, server, download);

        lab.on("n1").run("starling undrain");
        lab.await("n1", "conntrackd -e", "ESTABLISHED");
        assertThat(lab.on("n2").run("ip address")).contains("198.51.100.2/");
        provider.ip("link set n2 down\n");
        lab.network().onSwitch(Network.cut("n2"));
        assertDownloads(lab, server, download);
      }
    }
  }

  /** Makes n3 the provider's router, and the client a machine of the LAN. */
  private static Namespace connectProvider(GuideLab lab) {
    Namespace provider = lab.network().node("n3");
    provider.ip(
        "link del eth0\nlink add wan up type bridge\naddress add 198.51.100.1/24 dev wan\n");
    for (String node : List.of("n1", "n2")) {
      Namespace host = lab.network().node(node);
      provider.ip(
          "link add %s up master wan type veth peer eth1 netns %s\n".formatted(node, host.name()));
      host.ip("link set eth1 up\nroute del default\n");
    }
    lab.network()
        .client()
        .ip(
            "address flush scope global\naddress add 192.0.2.250/24 dev eth0\nroute add default via 192.0.2.1\n");
    return provider;
  }

  private static void assertDownloads(GuideLab lab, Socket server, Socket download)
      throws IOException {
    download.setSoTimeout((int) GuideLab.LIMIT.toMillis());
    for (int part = 0; part < 1_000; part++) {
      server.getOutputStream().write(new byte[8_192]);
      assertThat(download.getInputStream().readNBytes(8_192)).as(lab::logs).hasSize(8_192);
    }
  }

  private static String insert(String psql, int row) {
    return psql + "'INSERT INTO t VALUES (" + row + ")'";
  }

  private static void assertCommits(GuideLab lab, int row, String allRows) {
    lab.on(CLIENT).run("timeout 80 " + insert(PSQL, row));
    assertThat(lab.on(CLIENT).run(PSQL + "'SELECT n FROM t ORDER BY n'")).isEqualTo(allRows);
  }

  private static void reply(HttpExchange exchange, Runnable halfway) throws IOException {
    try (exchange) {
      boolean head = exchange.getRequestMethod().equals("HEAD");
      exchange.sendResponseHeaders(200, head ? -1 : 0);
      if (!head) {
        exchange.getResponseBody().write("first half, ".getBytes(US_ASCII));
        exchange.getResponseBody().flush();
        halfway.run();
        exchange.getResponseBody().write("second half".getBytes(US_ASCII));
      }
    }
  }

  private static <T> T await(CompletableFuture<T> future) {
    return future.orTimeout(GuideLab.LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
