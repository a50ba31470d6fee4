package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.EchoServer;
import dev.starling.chaos.observe.Probe;
import dev.starling.chaos.observe.RequestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

  private static final String SETTINGS =
      """
      node: {{ inventory_hostname }}
      keyFile: key
      peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]
      services:
        - {name: web, ips: [192.0.2.100], address: owner, prefer: [n1, n2], onClaim: [/bin/true]}
      """;

  private static final String STATE = "systemctl show -P MainPID starling; cat /etc/starling/*";

  private final Plan plan = Plan.of(2);
  private final SystemdLab lab = new SystemdLab();
  private Shell control;
  private Network network;
  private SystemdHost n1;
  private SystemdHost n2;
  private String key;

  @BeforeAll
  void buildAndBoot(@TempDir Path folder) throws IOException {
    Path home = SystemdLab.needs();
    Needs.need(Files.exists(Path.of("/usr/bin/ansible-playbook")), "run bin/setup --chaos");
    String given = System.getProperty("packages");
    Path packages = given == null ? folder.resolve("packages") : home.resolve(given);
    if (given == null) {
      Shell.in(home).run("bin/package --no-build --no-aot --output \"$1\"", packages);
    }
    key = Shell.in(home).run("bin/starling keygen");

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
    control.run("chmod +x ssh; cp -r \"$1\"/packaging/ansible/* .; mkdir templates", home);
    String deb = control.run("echo \"$1\"/*.deb", packages);
    Files.writeString(
        folder.resolve("hosts"),
        """
        [starling]
        n1 ansible_host=%s
        n2 ansible_host=%s
        [starling:vars]
        ansible_ssh_executable=%s/ssh
        ansible_ssh_transfer_method=piped
        ansible_pipelining=true
        ansible_user=root
        ansible_python_interpreter=/usr/bin/python3
        ansible_remote_tmp=/home/operator/tmp
        starling_package=%s
        """
            .formatted(pid(n1), pid(n2), folder, deb));
  }

  @AfterAll
  void close() throws Exception {
    lab.close();
  }

  @Test
  @Order(1)
  void theFirstRunGivesAHealthyPair() throws IOException {
    assertSucceeds(play(key, ""));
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
    assertThat(assertSucceeds(play(key, "")))
        .containsPattern("n1 +: ok=\\d+ +changed=0 ")
        .containsPattern("n2 +: ok=\\d+ +changed=0 ");
    assertThat(states()).isEqualTo(before);
  }

  @Test
  @Order(3)
  void aFaultyFileOrKeyReachesNoHost() throws IOException {
    String before = states();
    assertThat(assertFails(play(key, "port: 0"))).contains("port: 0 is out of range");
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
    assertThat(n2.run("cat /etc/starling/key")).isEqualTo(keys);
  }

  @Test
  @Order(5)
  void aChangeThatPartsAHostFromItsPeerStopsThePlay() throws IOException {
    String before = n2.run(STATE);
    assertThat(assertFails(play(key, "cluster: other"))).contains("as many peers as before");
    assertThat(n2.run(STATE)).isEqualTo(before);
  }

  /** Runs the play with the options that show the most, and looks for the keys in its output. */
  private Shell.Result play(String keys, String moreSettings) throws IOException {
    Files.writeString(
        control.folder().resolve("templates/starling.yaml.j2"),
        HostsTutorial.withAddressesOf(plan, SETTINGS) + moreSettings + "\n");
    Files.writeString(
        control.folder().resolve("vault.json"),
        "{\"starling_key\": \"%s\"}".formatted(keys.replace("\n", "\\n")));
    Shell.Result result =
        control.attempt(
            "env -i HOME=\"$PWD\" PATH=/usr/bin LC_ALL=C.UTF-8"
                + " ansible-playbook -i hosts -e @vault.json --diff -vvv starling.yml");
    assertThat(result.output()).doesNotContain(keys.lines().toList());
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
