package dev.starling.chaos.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.EchoServer;
import dev.starling.chaos.observe.Probe;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Debian's Ansible applies packaging/ansible to two hosts under systemd, in order. {@code
 * -Dpackages=FOLDER} takes the package of {@code bin/package}.
 */
@Steps
@Tag("packages")
@Tag("long")
class AnsibleRoleIT {
  /** The hosts have no SSH server. Ansible passes the host and the command last. */
  private static final String SSH =
      """
      #!/bin/bash
      exec nsenter --target "${*: -2:1}" --mount --pid --net --uts --ipc /usr/bin/env -i \\
        PATH=/usr/sbin:/usr/bin /bin/sh -c "${*: -1}"
      """;

  /** Further lines for the service of the sample. */
  private static final String SETTINGS =
      """
          prefer: [n1, n2]
          onClaim: [/bin/true]
          promotes: false
      """;

  private static final String TEMPLATE = "templates/starling.yaml.j2";
  private static final String MONITOR =
      "setpriv --reuid nobody --regid nogroup --clear-groups starling status -o nagios";
  private static final String STATE = "systemctl show -P MainPID starling; cat /etc/starling/*";

  private final Plan plan = Plan.of(2);
  private final SystemdLab lab = new SystemdLab();
  private Shell control;
  private Network network;
  private SystemdHost n1;
  private SystemdHost n2;
  private String key = "";
  private String sample;
  private final List<TcpServer> servers = new ArrayList<>();

  @BeforeAll
  void buildAndBoot(@TempDir Path folder) throws IOException {
    Path home = SystemdLab.needs();
    Needs.need(Files.exists(Path.of("/usr/bin/ansible-playbook")), "run bin/setup --chaos");
    String given = System.getProperty("packages");
    Path packages = given == null ? folder.resolve("packages") : home.resolve(given);
    if (given == null) {
      Shell.in(home).run("bin/package --no-build --no-aot --output \"$1\"", packages);
    }

    var booted = lab.boot(home, plan, packages, folder, "n1", "n2");
    network = booted.network();
    n1 = booted.hosts().get(0);
    n2 = booted.hosts().get(1);
    for (SystemdHost host : List.of(n1, n2)) {
      host.run("ip address flush dev lo scope global");
      host.run("install -d -m 700 -o nobody /home/operator{,/tmp}");
    }

    control = Shell.in(folder);
    Files.writeString(folder.resolve("ssh"), SSH);
    control.run("chmod +x ssh; cp -r \"$1\"/packaging/ansible/* .", home);
    sample = HostsTutorial.withAddressesOf(plan, Files.readString(folder.resolve(TEMPLATE)));
    plan.nodes().forEach(node -> servers.add(TcpServer.echoing(network.node(node), node, 80)));
    String deb = control.run("echo \"$1\"/*.deb", packages);
    Files.writeString(
        folder.resolve("hosts"),
        """
        [starling]
        n1 ansible_host=%s starling_address=%s
        n2 ansible_host=%s starling_address=%s
        [starling:vars]
        ansible_ssh_executable=%s/ssh
        ansible_ssh_transfer_method=piped
        ansible_pipelining=true
        ansible_user=root
        ansible_python_interpreter=/usr/bin/python3
        ansible_remote_tmp=/home/operator/tmp
        starling_package=%s
        """
            .formatted(pid(n1), Plan.ipv4Of("n1"), pid(n2), Plan.ipv4Of("n2"), folder, deb));
  }

  @AfterAll
  void close() throws Exception {
    servers.forEach(TcpServer::close);
    lab.close();
  }

  @Test
  @Order(1)
  void theSampleGivesAHealthyPairWithoutAKeyMadeBeforehand() throws IOException {
    assertSucceeds(play("", "", "--check"));
    n1.run("test ! -e /usr/bin/starling");

    String output = assertSucceeds(play("", ""));
    key = n1.run("cat /etc/starling/key");
    assertThat(output)
        .doesNotContain(key, Base64.getEncoder().encodeToString((key + "\n").getBytes(UTF_8)));
    n1.await("starling status --check -o nagios | grep '^STARLING OK - .*2 of 2 nodes'");
    n1.await("starling owns web");
    assertThat(n2.attempt("starling owns web").code()).isEqualTo(3);
    assertThat(n2.unit("UnitFileState")).isEqualTo("enabled");
    assertThat(n2.run("stat -c '%a %U' /etc/starling/key")).isEqualTo("640 root");
    assertThat(n2.journal()).doesNotContain(key);
  }

  @Test
  @Order(2)
  void aSecondRunChangesNothing() throws IOException {
    String before = states();
    assertThat(assertSucceeds(play("", "")))
        .containsPattern("n1 +: ok=\\d+ +changed=0 ")
        .containsPattern("n2 +: ok=\\d+ +changed=0 ");
    assertThat(states()).isEqualTo(before);
  }

  @Test
  @Order(3)
  void aFaultyFileOrKeyReachesNoHost() throws IOException {
    String before = states();
    assertThat(assertFails(play(key, "port: 0"))).contains("port: 0 is out of range");
    assertThat(assertFails(play(key, "port: 0", "--check"))).contains("port: 0 is out of range");
    assertThat(assertFails(play("too-weak", ""))).contains("starling_key must be the output");
    assertThat(states()).isEqualTo(before);
  }

  @Test
  @Order(4)
  void aSettingThatNeedsARestartAndANewKeyFailNoRequest() throws IOException {
    String keys = n1.run("starling keygen") + "\n" + key;
    var patient = new RequestClient.Style(50, 900, 3_000, 0);
    try (var client =
        new RequestClient(network.client(), List.of(plan.ipv4()), EchoServer.PORT, patient)) {
      assertSucceeds(play(keys, "http: {port: 7474}"));
      assertThat(client.take())
          .extracting(each -> each.answer().map(Probe.Answer::node).orElse(each.failure()))
          .as(n1::journal)
          .containsOnly("n1");
    }
    n2.await("starling status --check --address 127.0.0.1:7474");
    assertThat(n2.attempt(MONITOR).output()).startsWith("STARLING UNKNOWN").contains("--address");
    n2.run("systemctl stop starling");
    assertThat(n2.attempt(MONITOR).output()).startsWith("STARLING CRITICAL");
    n2.run("systemctl start starling");
    assertThat(n2.run("cat /etc/starling/key")).isEqualTo(keys);
  }

  @Test
  @Order(5)
  void aChangeThatPartsAHostFromItsPeerIsUndone() throws IOException {
    assertUndone("cluster: other", "the speaker has lost a peer");
  }

  @Test
  @Order(6)
  void aMistypedCheckIsUndoneAndReachesNoSecondHost() throws IOException {
    sample = sample.replace("tcp: 80", "tcp: 88, onFailure: exclude");
    assertUndone("", "more checks of web fail");
    n1.await("starling owns web");
  }

  private void assertUndone(String moreSettings, String cause) throws IOException {
    String files = n1.run("cat /etc/starling/*");
    String second = n2.run(STATE);
    assertThat(assertFails(play(key, moreSettings))).contains("This host got worse: " + cause);
    assertThat(n1.run("cat /etc/starling/*")).isEqualTo(files);
    assertThat(n2.run(STATE)).isEqualTo(second);
    n1.await("starling status --check");
  }

  /** Runs the play with the options that show the most, and looks for the keys in its output. */
  private Shell.Result play(String keys, String moreSettings, String... options)
      throws IOException {
    Files.writeString(control.folder().resolve(TEMPLATE), sample + SETTINGS + moreSettings + "\n");
    Files.writeString(
        control.folder().resolve("vault.json"),
        "{\"starling_key\": \"%s\"}".formatted(keys.replace("\n", "\\n")));
    Shell.Result result =
        control.attempt(
            "env -i HOME=\"$PWD\" PATH=/usr/bin LC_ALL=C.UTF-8"
                + " ansible-playbook -i hosts -e @vault.json --diff -vvv starling.yml "
                + String.join(" ", options));
    keys.lines().forEach(line -> assertThat(result.output()).doesNotContain(line));
    return result;
  }

  private static String assertSucceeds(Shell.Result result) {
    assertThat(result.code()).as(result.output()).isZero();
    return result.output();
  }

  private static String assertFails(Shell.Result result) {
    assertThat(result.code()).as(result.output()).isEqualTo(2);
    return result.output();
  }

  private String states() {
    return n1.run(STATE) + n2.run(STATE);
  }

  private static Path pid(SystemdHost host) {
    return host.root().getName(1);
  }
}
