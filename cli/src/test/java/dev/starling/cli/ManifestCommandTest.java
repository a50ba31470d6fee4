package dev.starling.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.frr.model.Neighbor;
import dev.starling.membership.KeyFile;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.config.balance.BalanceSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class ManifestCommandTest {
  private static final String FLAGS = " --ip 192.0.2.10 --peers a=192.0.2.1,b=192.0.2.2";
  private static final String BGP = " --bgp-as 65001 --bgp-peer-as external --bgp-peer";

  @TempDir Path folder;
  private StringWriter out = new StringWriter();
  private StringWriter err = new StringWriter();

  @Test
  void withoutFlagsThePodHasTheDaemonSetsImageAndNeedsNoApiServer() throws IOException {
    assertThat(run("static-pod")).isZero();

    String pod = new Load(LoadSettings.builder().build()).loadFromString(out.toString()).toString();
    String daemonSet = Files.readString(Path.of("../manifests/starling.yaml"));
    assertThat(pod)
        .contains("image=localhost/starling:dev", "drop=[ALL], add=[NET_RAW, NET_ADMIN]}")
        .doesNotContain("@", "secret", "configMap", "serviceAccountName", "name=starling,");
    assertThat(daemonSet).contains("image: localhost/starling:dev");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void theSettingsServeEachNodeAndMatchThePod() {
    run("static-pod");
    String pod = out.toString();
    run("settings" + FLAGS + " --ip 2001:db8::10 --ingress-ip 192.0.2.20 --ingress-check 10254");

    for (String node : List.of("a", "b")) {
      SpeakerSettings config = settingsOf(node);
      assertThat(config.peers()).hasSize(1);
      assertThat(pod)
          .contains("hostPort: " + config.port() + ", protocol: UDP")
          .contains("hostPort: " + config.http().address().getPort() + ", protocol: TCP");
      assertThat(config.services())
          .extracting(service -> service.ips().size())
          .containsExactly(2, 1);
      assertThat(config.defaults().failback()).isEqualTo(Duration.ofSeconds(30));
      assertThat(config.services()).allMatch(it -> it.address() == AddressMode.HEALTHY);
    }
  }

  @Test
  void connectionsAreKeptOnlyOnRequest() {
    run("settings" + FLAGS);
    assertThat(settingsOf("a").services()).noneMatch(it -> it.connections().isOn());

    run("settings" + FLAGS + " --keep-connections --ingress-ip 192.0.2.20 --ingress-check 80");
    assertThat(settingsOf("a").services())
        .hasSize(2)
        .allMatch(it -> it.connections().drains() && it.connections().reset());
  }

  @Test
  void balanceCoversOnlyThePortOfTheApiServer() {
    run("settings" + FLAGS);
    assertThat(settingsOf("a").services()).allMatch(it -> BalanceSettings.of(it) == null);

    run(
        "settings"
            + FLAGS
            + " --balance --api-port 8443 --ingress-ip 192.0.2.20 --ingress-check 80");
    var services = settingsOf("a").services();
    assertThat(Objects.requireNonNull(BalanceSettings.of(services.getFirst())).group().ports())
        .containsExactly(new Balance.Port(false, 8443));
    assertThat(services.getFirst().address()).isEqualTo(AddressMode.HEALTHY);
    assertThat(services.getFirst().connections().drains()).isTrue();
    assertThat(BalanceSettings.of(services.getLast())).isNull();

    assertThat(run("settings" + FLAGS + BGP + " 192.0.2.254 --also-l2 --balance")).isZero();
    assertThat(out.toString()).contains("balance: {ports: [tcp/6443]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"no=192.0.2.1", "no=192.0.2.1/24,", "no=2001:db8::1,007=2001:db8::2"})
  void peersAreAcceptedAsPeopleWriteThem(String peers) {
    assertThat(run("settings --ip 192.0.2.10 --peers " + peers)).as(err.toString()).isZero();
    assertThat(settingsOf("no").node()).isEqualTo("no");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          pod | unknown kind 'pod'; give static-pod or settings
          settings --ip 192.0.2.10 | need --ip IP and --peers
          static-pod --ip 192.0.2.10 | add --output-dir
          static-pod --force | --force needs --output-dir
          static-pod --image a"b | --image: give a name
          static-pod --image https://example.com/a | --image: give a name
          static-pod --output-dir= FLAGS | --output-dir: an empty value
          settings FLAGS --image a | --image belongs to static-pod
          settings FLAGS --ip 192.0.2.1 | --ip: the address 192.0.2.1 is given twice
          settings FLAGS --ip 192.0.2.9:6443 | has a port
          settings FLAGS --ip api.example.com | is not an IP address
          settings FLAGS --ip 127.0.0.1 | --ip: "127.0.0.1" is a loopback address
          settings FLAGS --peers 192.0.2.3 | --peers: '192.0.2.3' is not NODE=IP
          settings FLAGS --peers C=192.0.2.3 | lower case
          settings FLAGS --peers a=192.0.2.3 | --peers: a is given twice
          settings FLAGS --peers c=2001:db8::3 | --peers:
          settings FLAGS --api-port 0 | --api-port: 0 is not a port
          settings FLAGS --client-cert c | --client-cert needs --client-key
          settings FLAGS --ingress-ip 192.0.2.20 | --ingress-ip needs --ingress-check
          settings FLAGS --ingress-ip 192.0.2.20 --ingress-check 99999 | --ingress-check:
          settings FLAGS --ingress-ip 192.0.2.20 --ingress-check /healthz | --ingress-check:
          settings FLAGS --bgp-peer 192.0.2.254 | --bgp-peer needs --bgp-as
          settings FLAGS --bgp-peer 192.0.2.254 --bgp-as 1 | --bgp-peer needs --bgp-peer-as
          settings FLAGS --bfd | --bfd needs --bgp-peer
          settings FLAGS --bgp-peer 192.0.2.254 --bgp-as 1.1 --bgp-peer-as 2 | --bgp-as: "1.1" is in
          settings FLAGS --bgp-peer 192.0.2.254 --bgp-as 1 --bgp-peer-as x | --bgp-peer-as: "x"
          settings FLAGS BGP 192.0.2.254:2:word:false | --bgp-peer: give the address alone
          settings FLAGS BGP c=192.0.2.254 | 'c' is not a node in --peers
          settings FLAGS BGP a=192.0.2.254 | b has no router
          settings FLAGS BGP 192.0.2.254 --balance | --balance needs --also-l2
          settings FLAGS BGP 192.0.2.2 | would peer with itself
          settings FLAGS BGP 192.0.2.254 --ip 2001:db8::10 | add a peer with an IPv6 address
          static-pod --frr-image a | --frr-image needs settings with BGP
          static-pod --config a FLAGS | --ip goes into the settings
          """)
  void aWrongCommandLineNamesItsCause(String line, String cause) {
    assertThat(run(line.replace(" FLAGS", FLAGS).replace(" BGP", BGP))).isEqualTo(2);
    assertThat(err.toString()).contains(cause);
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void theFolderGetsAPrivateKeyThatLaterRunsKeep() throws IOException {
    String line = "static-pod --output-dir " + folder + FLAGS;
    Path key = folder.resolve("starling/key");
    Path settings = folder.resolve("starling/starling.yaml");
    assertThat(run(line)).isZero();
    String first = Files.readString(key);
    assertThat(KeyFile.parse(first).faults()).isEmpty();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
        .isEqualTo("rw-------");
    assertThat(folder.resolve("manifests").toFile().list()).containsExactly("starling-api.yaml");
    assertThat(run(line)).as("the same again").isZero();

    Files.writeString(settings, "edited");
    assertThat(run(line)).isEqualTo(1);
    assertThat(err.toString()).contains(settings + " exists with other content");
    assertThat(settings).hasContent("edited");

    assertThat(run(line + " --force")).isZero();
    assertThat(settings).content().contains("192.0.2.10");
    assertThat(key).hasContent(first);
  }

  @Test
  void aFolderThatCannotBeMadeIsOneLine() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "");

    assertThat(run("static-pod --output-dir " + file + FLAGS)).isEqualTo(1);
    assertThat(err.toString()).contains("cannot write below " + file).hasLineCount(1);
  }

  @Test
  void eachNodeAnnouncesToItsOwnRouters() {
    String ingress = " --ingress-ip 198.51.100.20 --ingress-check 10254";
    run("settings" + FLAGS + ingress + BGP + " a=10.0.1.1,b=10.0.2.1 --bgp-peer 10.0.0.1 --bfd");

    assertThat(settingsOf("b").router().neighbors())
        .allMatch(peer -> peer.bfd() != null && peer.localAs() == 65_001)
        .extracting(Neighbor::name)
        .containsExactly("10.0.2.1", "10.0.0.1");
    assertThat(settingsOf("a").services())
        .hasSize(2)
        .allMatch(it -> it.announce().words().equals(List.of("bgp")));

    run("settings --ip 192.0.2.10 --peers a=192.0.2.1 --also-l2" + BGP + " 192.0.2.254");
    assertThat(settingsOf("a").oneNodeCluster()).isTrue();
    assertThat(settingsOf("a").services())
        .allMatch(it -> it.together() && it.announce().words().equals(List.of("l2", "bgp")));
  }

  @Test
  void withBgpThePodHasFrrWithoutCapabilities() throws IOException {
    String options = " --image example.com:5000/starling:1 --bgp-password-file tor";
    assertThat(run("static-pod --output-dir " + folder + FLAGS + options + BGP + " 192.0.2.254"))
        .isZero();

    assertThat(out.toString()).contains("password in /etc/kubernetes/starling/tor");
    assertThat(err.toString()).isEmpty();
    String pod = Files.readString(folder.resolve("manifests/starling-api.yaml"));
    assertThat(new Load(LoadSettings.builder().build()).loadFromString(pod).toString())
        .containsSubsequence(
            "{name=speaker,",
            "{name=STARLING_FRR_SOCKETS, value=/run/starling-frr}], ports=",
            "{name=frr, mountPath=/run/starling-frr}]}",
            "{name=frr, image=example.com:5000/starling-frr:1,",
            "drop=[ALL], add=[]",
            "{name=frr, mountPath=/run/starling-frr}]}], volumes=[{name=frr, emptyDir=")
        .doesNotContain("@");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          as: 2 | as: 2, bfd: true | 0 | add: [NET_ADMIN, NET_BIND_SERVICE, NET_RAW, SETPCAP, SYS_
          localAs: 1 | localAs: 1, listenPort: 179 | 0 | add: [NET_BIND_SERVICE]
          port: 7000 | port: 7001 | 0 | hostPort: 7001, protocol: UDP
          port: 7000 | '' | 0 | warning: the DaemonSet's speakers have the same port
          as: 2 | as: two | 2 | own.yaml:5:
          port: 7000 | node: a | 2 | all nodes get this file
          keyFile: key | keyFile: /etc/starling/key | 2 | write keyFile: key
          port: 7000 | http.address: 192.0.2.1 | 2 | probes ask 127.0.0.1
          as: 2 | as: 2, passwordFile: /etc/tor | 2 | the Pod sees only
          localAs: 1 | localAs: 1, frr.sockets: /run/a | 2 | its own container for FRR
          """)
  void thePodFollowsAGivenFile(String was, String is, int code, String told) throws IOException {
    String own =
        """
        port: 7000
        http.port: 7100
        keyFile: key
        peers: [{name: a, address: 192.0.2.1}, {name: b, address: 192.0.2.2}]
        bgp: {localAs: 1, peers: [{address: 192.0.2.254, nodes: b, as: 2}]}
        """;
    Path file = Files.writeString(folder.resolve("own.yaml"), own.replace(was, is));

    assertThat(run("static-pod --config " + file)).as(err.toString()).isEqualTo(code);
    assertThat(out.toString() + err).contains(told);
    assertThat(run("static-pod --config " + file + " --output-dir " + folder)).isEqualTo(code);
    if (code == 0) {
      assertThat(folder.resolve("starling/starling.yaml")).hasSameBinaryContentAs(file);
    }
  }

  private SpeakerSettings settingsOf(String node) {
    ConfigFile.Reading reading =
        ConfigFile.read(out.toString().getBytes(UTF_8), Surroundings.named(node));
    return Objects.requireNonNull(reading.config(), reading.faults().toString());
  }

  private int run(String line) {
    out = new StringWriter();
    err = new StringWriter();
    return new Starling(_ -> 1, _ -> null, "test")
        .run(
            new Console(new PrintWriter(out), new PrintWriter(err)),
            ("manifest " + line).split(" ", -1));
  }
}
