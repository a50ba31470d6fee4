package dev.starling.chaos.hosts;

import static dev.starling.chaos.hosts.DebianPair.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Steps;
import dev.starling.chaos.kube.SpeakerImage;
import dev.starling.chaos.kube.lab.KubeLabSetup;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two Debian hosts, each with its own Docker, follow the Compose guide with the HAProxy guide's
 * settings. A client runs throughout, and always has requests under way.
 */
@Steps
@Tag("packages")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class ComposeIT implements Machines {
  private static final String STARLING = "docker exec starling starling ";
  private static final String STARTED = "docker inspect -f '{{.State.StartedAt}}' starling";

  private DebianPair pair;
  private SteadyClient client;

  @BeforeAll
  void prepareTheHosts(@TempDir Path shared) throws IOException {
    Path home = Needs.namespaces();
    SpeakerImage.assumeMade();
    Shell.in(home)
        .run(
            "cp packaging/compose/* \"$2\"; cp \"$1\" \"$2/starling-amd64.tar\"",
            KubeLabSetup.imageIn(home),
            shared);
    pair = new DebianPair(shared, "--docker");
    pair.prepareWithoutPackage();
    for (String node : NODES) {
      // The commands run in the root folder.
      on(node)
          .run(
              "cp /mnt/* /; mkdir /etc/starling; echo \"$1\" >/etc/starling/starling.yaml",
              Guide.block("haproxy.md", "Configure Starling"));
    }
  }

  @AfterAll
  void close() {
    if (pair != null) {
      pair.close();
    }
  }

  @Test
  @Order(1)
  void theGuideGivesAHealthyPair() throws IOException {
    assertThat(Guide.block("compose.md", "The file"))
        .isEqualTo(
            "# compose.yaml\n"
                + Files.readString(Needs.home().resolve("packaging/compose/compose.yaml")));
    var guide = new Guide("compose.md", this);
    guide.follow("Install");
    on("n2")
        .run("umask 077; echo \"$1\" >/etc/starling/key", on("n1").run("cat /etc/starling/key"));
    guide.follow("Start");
    awaitHealthy();
    client = pair.startClient();
  }

  @Test
  @Order(2)
  void aRestartAnUpgradeAndACrashMoveNothing() {
    for (String action :
        new String[] {
          "docker compose restart",
          "systemctl restart docker",
          """
          docker commit --pause=false --change 'LABEL next=1' \
            $(docker create localhost/starling:dev) localhost/starling:dev
          docker compose up -d
          """,
          "kill -KILL $(docker inspect -f '{{.State.Pid}}' starling)"
        }) {
      String before = on("n1").run(STARTED);
      on("n1").run(action);
      pair.host("n1").await("test $(%s) != %s".formatted(STARTED, before));
      awaitHealthy();
      assertThat(client.take()).as(() -> action + logs()).containsOnly("n1");
    }
    assertThat(on("n2").run("docker logs starling"))
        .contains("the speaker of n1 restarts", "the speaker of n1 has crashed")
        .doesNotContain("192.0.2.100");
  }

  @Test
  @Order(3)
  void aDrainFailsNoRequestAndOutlastsItsContainer() {
    on("n1").run(STARLING + "drain --wait-connections 1m --strict");
    on("n1").run("docker compose up -d --force-recreate");
    assertThat(client.take()).as(this::logs).isSubsetOf(NODES);
    await("n1", STARLING + "status", "DRAINING");
    assertThat(client.take()).as(this::logs).containsOnly("n2");
    on("n1").run(STARLING + "undrain");
    awaitHealthy();
    assertThat(client.take()).as(this::logs).isSubsetOf(NODES);
  }

  @Test
  @Order(4)
  void aRebootFailsNoRequest() throws IOException {
    on("n1").attempt("systemctl reboot");
    pair.host("n1").awaitEnd();
    pair.boot("n1");
    awaitHealthy();
    assertThat(client.take()).as(this::logs).containsOnly("n1", "n2");
  }

  @Test
  @Order(5)
  void checkNamesTheProgramsThatCannotRunInTheContainer() {
    on("n2")
        .run(
            """
        cd /etc/starling; printf '#!/bin/sh\\n' >script; chmod +x script
        { cat starling.yaml; echo "$1"; } >other.yaml
        """,
            """
              - name: other
                ips: [192.0.2.101]
                checks: [{exec: [/usr/bin/pgrep, haproxy]}]
                onClaim: [systemctl, start, haproxy]
                onRelease: [/etc/starling/script]
            """);
    String cause = "; the container has no shell";
    assertThat(on("n2").run(STARLING + "check /etc/starling/other.yaml"))
        .contains(
            "pgrep is missing or not accessible to this user" + cause,
            "systemctl is not on PATH" + cause,
            "script needs the interpreter /bin/sh, which is missing" + cause);
    await("n2", "docker inspect -f '={{.State.Health.Status}}' starling", "=healthy");
    on("n1").run(STARLING + "doctor");
  }

  @Test
  @Order(6)
  void downMovesTheIpAfterTheGraceOrAtOnceAfterSigterm() {
    client.close();
    on("n1").run("docker compose down");
    assertThat(request()).isEqualTo("n1");
    Patience.await(
        "the end of the grace",
        Duration.ofSeconds(60),
        () -> {
          String outcome = request();
          assertThat(outcome).isIn(NODES);
          return outcome.equals("n2");
        },
        this::logs);
    on("n1").run("docker compose up -d");
    awaitHealthy();
    on("n1").run("docker kill -s TERM starling; docker compose down");
    assertThat(request()).as(this::logs).isEqualTo("n2");
  }

  @Override
  public Shell on(String node) {
    return pair.on(node);
  }

  /** The hosts have no SSH server, so the key passes through the test. */
  @Override
  public String adapt(String text) {
    return text.replaceAll("scp .*\n", "");
  }

  @Override
  public String logs() {
    String script = "docker logs -n 60 starling; journalctl -n 40 -u docker -u starling-compose";
    return NODES.stream().map(it -> on(it).attempt(script).output()).reduce("", String::concat);
  }

  private String request() {
    return pair.lan().call(WebClient::get);
  }

  private void awaitHealthy() {
    await("n1", STARLING + "status --check", "2 of 2 nodes");
    pair.awaitServedBy("n1");
  }
}
