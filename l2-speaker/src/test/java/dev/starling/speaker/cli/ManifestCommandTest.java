package dev.starling.speaker.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.KeyFile;
import dev.starling.speaker.config.ConfigFile;
import dev.starling.speaker.config.ExtendedConfig;
import dev.starling.speaker.config.SpeakerConfig;
import dev.starling.speaker.config.Surroundings;
import dev.starling.speaker.core.address.AddressMode;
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
    assertThat(daemonSet).contains("image: localhost/starling:dev").doesNotContain("NET_ADMIN");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void theSettingsServeEachNodeAndMatchThePod() {
    run("static-pod");
    String pod = out.toString();
    run("settings" + FLAGS + " --ip 2001:db8::10 --ingress-ip 192.0.2.20 --ingress-check 10254");

    for (String node : List.of("a", "b")) {
      ExtendedConfig config = settingsOf(node);
      SpeakerConfig base = config.base();
      assertThat(base.peers()).hasSize(1);
      assertThat(pod)
          .contains("hostPort: " + base.port() + ", protocol: UDP")
          .contains("hostPort: " + base.http().getPort() + ", protocol: TCP");
      assertThat(base.services()).extracting(service -> service.ips().size()).containsExactly(2, 1);
      assertThat(config.defaults().failback()).isEqualTo(Duration.ofSeconds(30));
      assertThat(config.services().values()).allMatch(it -> it.address() == AddressMode.HEALTHY);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"no=192.0.2.1", "no=192.0.2.1/24,", "no=2001:db8::1,007=2001:db8::2"})
  void peersAreAcceptedAsPeopleWriteThem(String peers) {
    assertThat(run("settings --ip 192.0.2.10 --peers " + peers)).as(err.toString()).isZero();
    assertThat(settingsOf("no").base().node()).isEqualTo("no");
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
          settings FLAGS --ip api.example.com | is no IP address
          settings FLAGS --ip 127.0.0.1 | --ip: "127.0.0.1" is a loopback address
          settings FLAGS --peers 192.0.2.3 | --peers: '192.0.2.3' is not NODE=IP
          settings FLAGS --peers C=192.0.2.3 | lower case
          settings FLAGS --peers a=192.0.2.3 | --peers: a is given twice
          settings FLAGS --peers c=2001:db8::3 | --peers:
          settings FLAGS --api-port 0 | --api-port: 0 is no port
          settings FLAGS --client-cert c | --client-cert needs --client-key
          settings FLAGS --ingress-ip 192.0.2.20 | --ingress-ip needs --ingress-check
          settings FLAGS --ingress-ip 192.0.2.20 --ingress-check 99999 | --ingress-check:
          settings FLAGS --ingress-ip 192.0.2.20 --ingress-check /healthz | --ingress-check:
          """)
  void aWrongCommandLineNamesItsCause(String line, String cause) {
    assertThat(run(line.replace(" FLAGS", FLAGS))).isEqualTo(2);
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

  private ExtendedConfig settingsOf(String node) {
    ConfigFile.Reading reading =
        ConfigFile.read(out.toString().getBytes(UTF_8), Surroundings.named(node));
    return Objects.requireNonNull(reading.config(), reading.result().toString());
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
