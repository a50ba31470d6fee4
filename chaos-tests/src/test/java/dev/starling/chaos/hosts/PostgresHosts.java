package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.GuideLab.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The hosts of the PostgreSQL guide, with a writer on each and on the client. The client's commits
 * are synchronous, so none may ever be lost. The hosts' own writers wait for no standby, because
 * that would hide a second primary.
 */
final class PostgresHosts {
  static final String SPEAKER = "$(cat /run/starling/pid)";
  static final String START = "systemctl enable --now starling";
  static final String AWAIT_END = "; timeout 60 tail --pid=" + SPEAKER + " -s 0.1 -f /dev/null";

  /** Sets {@code database} to the postmaster and its children, if it runs. */
  static final String DATABASE =
      """
      p=$(head -n 1 /var/lib/postgresql/15/main/postmaster.pid 2>/dev/null) &&
        database="$p $(pgrep -P $p || true)" || database=
      """;

  /** What a boot changes on a host whose processes have ended. */
  private static final String BOOT =
      """
      rm -f /run/postgresql/{primary,*.pid,.s.PGSQL*} /run/starling/control/*
      ip address flush to 192.0.2.100
      cat /proc/sys/kernel/random/uuid >/run/boot-id
      mountpoint -q /proc/sys/kernel/random/boot_id ||
        mount --bind /run/boot-id /proc/sys/kernel/random/boot_id
      """;

  /** The guide is for one standby. A trio waits for both, and never goes on without them. */
  private static final String TRIO =
      """
      sed -i '/onStandbyChange/d; /name: n2/{p;s/n2/n3/;s/[.]12/.13/}' /etc/starling/starling.yaml
      sed -i "s/WHERE application_name/WHERE sync_state = 'sync' AND application_name/" \\
        /etc/starling/is-streaming
      """;

  /** A lack of CPU time is a finding about the machine that runs the lab. */
  private static final String NO_FINDING =
      """
      status=$(starling status)
      ! grep ^finding <<<"$status" | grep -v 'short of CPU time'
      """;

  static final String PSQL = "cd / && runuser -u postgres -- psql -qAt app -c ";
  private static final String TABLE =
      """
      CREATE TABLE t (id uuid DEFAULT gen_random_uuid(), host text DEFAULT current_setting('lab.host'),
        micros bigint DEFAULT extract(epoch FROM clock_timestamp()) * 1000000);
      GRANT INSERT, SELECT ON t TO app""";

  /** psql prints a row only after its commit. The arguments are the server and the mode. */
  private static final String WRITER =
      """
      cat >/run/writer <<'END'
      # Without keepalives, a commit that waits for the standby would outwait a dead server.
      limits='connect_timeout=2&tcp_user_timeout=2000&keepalives_idle=1&keepalives_interval=1'
      while sleep 0.5; do
        printf '%s\\n' "SET synchronous_commit = $2;" \\
          'INSERT INTO t DEFAULT VALUES RETURNING * \\watch 0.1' |
          /usr/lib/postgresql/15/bin/psql -qAt "postgresql://app:secret-2@$1/app?$limits"
      done
      END
      setsid --fork sh /run/writer $1 $2 >>/run/confirmed 2>/dev/null
      """;

  final List<String> nodes;
  private final GuideLab lab;
  private final Guide guide;
  private String primary = "n1";
  private long sinceMicros;

  /** A commit that a server has confirmed. */
  private record Write(String id, String host, long micros) {}

  PostgresHosts(GuideLab lab, List<String> nodes) throws IOException {
    this(lab, nodes, "");
  }

  /** The script {@code edit} runs on each host before its first speaker starts. */
  PostgresHosts(GuideLab lab, List<String> nodes, String edit) throws IOException {
    this.lab = lab;
    this.nodes = nodes;
    guide = prepare(lab, nodes);
    for (String node : nodes) {
      run(node, "echo \"lab.host = '$(hostname)'\" >/etc/postgresql/15/main/conf.d/lab.conf");
      run(node, edit);
    }
    if (nodes.contains("n3")) {
      nodes.forEach(node -> run(node, TRIO));
      run("n3", "systemctl enable --now starling");
    }
    guide.follow("Start the primary");
    lab.on(primary).run(PSQL + "\"$1\"", TABLE);
    rebuild();
    nodes.forEach(node -> lab.on(node).run(lab.adapt(WRITER), "127.0.0.1", "local"));
    lab.on(CLIENT).run(lab.adapt(WRITER), "192.0.2.100", "on");
    awaitWrites();
  }

  /** Follows the guide's first section. */
  static Guide prepare(GuideLab lab, List<String> nodes) throws IOException {
    var guide = new Guide("postgresql.md", lab);
    for (String node : nodes) {
      // The package's installation creates and starts this cluster.
      lab.on(node).run(lab.adapt("pg_createcluster 15 main --start -- --no-sync"));
      guide.follow("Prepare the hosts", Map.of("each host", node));
    }
    return guide;
  }

  String primary() {
    return primary;
  }

  /** Returns the host of a pair that is not the primary. */
  String standby() {
    return primary.equals("n1") ? "n2" : "n1";
  }

  /** Runs SQL statements on a host's own server, each in its own transaction. */
  void sql(String node, String... statements) {
    for (String statement : statements) {
      lab.on(node).run(PSQL + "\"$1\"", statement);
    }
  }

  void cutThePower(String node) {
    lab.network().onSwitch(Network.cut(node));
    run(node, DATABASE + "kill -KILL " + SPEAKER + " $database || true" + AWAIT_END);
  }

  /** Starts PostgreSQL, if it agrees to, and a speaker on a host that has lost its power. */
  void boot(String node) {
    run(node, BOOT);
    lab.network().onSwitch(Network.join(node));
    run(node, "/etc/init.d/postgresql start || true; " + START);
  }

  void crashTheDatabase() {
    run(primary, DATABASE + "kill -KILL $database || true");
  }

  /** Waits until the primary confirms commits alone. */
  void awaitOnlyCopy() {
    lab.await(primary, "test -z \"$(" + PSQL + "'SHOW synchronous_standby_names')\"", "");
    awaitWrites();
  }

  void awaitFitStandbys() {
    for (String node : nodes) {
      if (!node.equals(primary)) {
        lab.await(primary, "starling status", node + " (fit)");
      }
    }
    lab.await(primary, NO_FINDING, "");
  }

  /** Waits for a speaker to rejoin, and for a failback that must not come. */
  void awaitReturn(String node) {
    int count = nodes.size();
    lab.await(node, "starling status --check || true", count + " of " + count + " nodes are up");
    Patience.pause(5_000);
  }

  /** Watches a host for longer than a promotion takes. */
  void assertNotPromoted(String node) {
    Patience.pause(10_000);
    Shell.Result role = lab.on(node).attempt(PSQL + "'SELECT pg_is_in_recovery()'");
    assertThat(role.output().lines()).as(lab::logs).doesNotContain("f");
  }

  /** Returns the output of a command that must fail. */
  String refused(String node, String command) {
    Shell.Result result = lab.on(node).attempt(lab.adapt(command));
    assertThat(result.code()).as(() -> command + result.output() + lab.logs()).isNotZero();
    System.out.println(command + ": " + result.output());
    return result.output();
  }

  String run(String node, String script) {
    Shell.Result result = lab.on(node).attempt(lab.adapt(script));
    assertThat(result.code()).as(() -> script + result.output() + lab.logs()).isZero();
    return result.output();
  }

  /** Makes a new standby of each host that is none, and waits until the cluster is healthy. */
  void rebuild() {
    for (String node : nodes) {
      if (node.equals(primary) || isStreaming(node)) {
        continue;
      }
      if (nodes.size() == 2) {
        guide.follow("Build the standby", Map.of("the standby", node));
      } else {
        run(node, "/etc/starling/rebuild-standby");
      }
    }
    if (nodes.size() > 2) {
      sql(
          primary,
          "ALTER SYSTEM SET synchronous_standby_names = '2 (starling)'",
          "SELECT pg_reload_conf()");
    }
    awaitFitStandbys();
  }

  private boolean isStreaming(String node) {
    return lab.on(node)
        .attempt(PSQL + "'SELECT status FROM pg_stat_wal_receiver'")
        .output()
        .equals("streaming");
  }

  /** Waits until the client gets a new confirmation. */
  void awaitWrites() {
    lab.await(
        CLIENT, "test $(wc -l </run/confirmed) -gt " + run(CLIENT, "wc -l </run/confirmed"), "");
  }

  /** Waits until a host other than the primary has confirmed a write. */
  void awaitPromotion() {
    Patience.await(
        "a promotion",
        GuideLab.LIMIT,
        () -> confirmed().stream().anyMatch(it -> !it.host.equals(primary)),
        lab::logs);
  }

  /**
   * Judges the writes since the last call. The old primary must have confirmed its last one before
   * the new primary's first. The primary must have all that it has confirmed, and all that the
   * client has ever had confirmed.
   */
  void judge(String event, int promotions) {
    awaitWrites();
    List<Write> writes = confirmed();
    List<Write> ofTheClient = confirmedTo(CLIENT).toList();
    List<String> primaries = new ArrayList<>(List.of(primary));
    for (Write write : writes) {
      if (!write.host.equals(primaries.getLast())) {
        primaries.add(write.host);
      }
    }
    assertThat(primaries)
        .as(() -> "the servers that confirmed writes, " + event + lab.logs())
        .hasSize(1 + promotions);
    primary = primaries.getLast();
    String query = "psql -qAt postgresql://app:secret-2@192.0.2.100/app -c 'SELECT id FROM t'";
    Set<String> stored = Set.copyOf(run(CLIENT, query).lines().toList());
    assertThat(writes)
        .filteredOn(write -> write.host.equals(primary))
        .as("the writes that the primary confirmed, " + event)
        .isNotEmpty()
        .allMatch(write -> stored.contains(write.id));
    assertThat(ofTheClient)
        .filteredOn(write -> !stored.contains(write.id))
        .as(() -> "the client's lost writes, " + event + lab.logs())
        .isEmpty();
    System.out.printf(
        "%s: %s is the primary, and has all %s commits of the client, which waited up to %s ms%n",
        event, primary, ofTheClient.size(), longestWaitMillis(ofTheClient));
    sinceMicros = writes.getLast().micros;
  }

  private long longestWaitMillis(List<Write> writes) {
    return IntStream.range(1, writes.size())
        .filter(i -> writes.get(i).micros > sinceMicros)
        .mapToLong(i -> (writes.get(i).micros - writes.get(i - 1).micros) / 1000)
        .max()
        .orElse(0);
  }

  private List<Write> confirmed() {
    return Stream.concat(nodes.stream(), Stream.of(CLIENT))
        .flatMap(this::confirmedTo)
        .filter(write -> write.micros > sinceMicros)
        .sorted(Comparator.comparingLong(Write::micros))
        .toList();
  }

  private Stream<Write> confirmedTo(String machine) {
    return run(machine, "cat /run/confirmed")
        .lines()
        .filter(line -> line.matches("[-0-9a-f]{36}[|]n\\d[|]\\d{16}"))
        .map(line -> line.split("[|]", -1))
        .map(fields -> new Write(fields[0], fields[1], Long.parseLong(fields[2])));
  }
}
