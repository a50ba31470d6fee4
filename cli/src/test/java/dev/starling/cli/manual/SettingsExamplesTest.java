package dev.starling.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.Console;
import dev.starling.cli.Starling;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Passes the manual's settings through {@code starling check}. Interfaces, users and programs that
 * this machine lacks cause only warnings.
 */
class SettingsExamplesTest {
  private static final Pattern SECRET_FILE =
      Pattern.compile("\\b(keyFile|passwordFile): [\\w./-]+");
  private static final String PEERS =
      "[{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12},"
          + " {name: n3, address: 192.0.2.13}]";

  @TempDir Path folder;

  static List<YamlExample> examples() throws IOException {
    List<YamlExample> examples =
        new ArrayList<>(YamlExample.of(YamlExample.HOME.resolve("README.md")));
    try (Stream<Path> files = Files.walk(YamlExample.HOME.resolve("docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).sorted().toList()) {
        examples.addAll(YamlExample.of(page));
      }
    }
    return examples;
  }

  @ParameterizedTest
  @MethodSource("examples")
  void eachExampleOfTheManualIsAccepted(YamlExample example) throws IOException {
    check(example);
  }

  /** A release keeps this file, so that no later one refuses an example of its manual. */
  @AfterAll
  static void writeTheExamplesAsWholeFiles() throws IOException {
    List<String> files = new ArrayList<>();
    for (YamlExample example : examples()) {
      example.settings().forEach(settings -> files.add(completed(settings)));
    }
    Path compat = Files.createDirectories(Path.of("target", "compat"));
    Files.writeString(compat.resolve("manual.yaml"), String.join("---\n", files));
  }

  @Test
  void aPrimaryWithItsOwnDrainIsAcceptedWithAWarning() throws IOException {
    write("key", "a-key\n");
    String service = "{name: db, ips: [192.0.2.100], onClaim: [/bin/true], connections.drain: 5m}";
    Path file = write("starling.yaml", completed("services: [" + service + "]"));
    StringWriter output = new StringWriter();
    Console console = new Console(new PrintWriter(output), new PrintWriter(output));

    int code = new Starling(_ -> 1, _ -> null, "test").run(console, "check", file.toString());

    assertThat(code).isZero();
    assertThat(output.toString())
        .contains("warning: services[0].connections.drain: is left out, because the old primary")
        .contains("remove it, or give promotes: false");
  }

  @Test
  void thePackagedExampleIsAcceptedAlsoWithItsCommentedSettings() throws IOException {
    Path file = YamlExample.HOME.resolve("packaging/starling.example.yaml");
    String text = Files.readString(file);
    String uncommented = text.replaceAll("(?m)^( *)# (?= *(- |\\w+:\\s))", "$1");

    assertThat(uncommented).contains("\nbgp:");
    check(new YamlExample(file.toString(), text));
    check(new YamlExample(file + ", uncommented", uncommented));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "misspelt: 30s",
        "services: [{name: web, ips: [192.0.2.100], misspelt: 1}]",
        "scrape_configs: []\nmisspelt: 1",
        "# values.yaml\nmisspelt: {failback: 30s}",
        "# values.yaml\nbgp: {misspelt: true}",
        "# values.yaml\nsettings: {misspelt: 30s}",
        "# values.yaml\npools: [{name: lan, addresses: [192.0.2.100], misspelt: 1}]",
        "apiVersion: v1\nkind: ConfigMap\ndata: {starling.yaml: 'misspelt: 1'}",
        "patches:\n- patch: |\n    data: {starling.yaml: 'misspelt: 1'}"
      })
  void aMisspeltKeyFailsInEachKindOfBlock(String yaml) throws IOException {
    Path page = write("page.md", "1. A step:\n\n" + ("```yaml\n" + yaml + "\n```").indent(3));
    YamlExample example = YamlExample.of(page).getFirst();

    assertThatThrownBy(() -> check(example))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("misspelt");
  }

  private void check(YamlExample example) throws IOException {
    write("secret", "a-key-or-password\n");
    for (String settings : example.settings()) {
      String local = SECRET_FILE.matcher(completed(settings)).replaceAll("$1: secret");
      Path file = write("starling.yaml", local);
      StringWriter output = new StringWriter();
      Console console = new Console(new PrintWriter(output), new PrintWriter(output));

      int code = new Starling(_ -> 1, _ -> null, "test").run(console, "check", file.toString());

      assertThat(code)
          .as("%s, read as settings (Helm values start with '# values.yaml'):%n%s", example, output)
          .isZero();
    }
  }

  /** Appends the keys that a fragment lacks, so the command reads the example's own text. */
  static String completed(String fragment) {
    Map<?, ?> given = YamlExample.documents(fragment).getFirst();
    Map<String, String> added = new TreeMap<>(Map.of("node", "n1", "keyFile", "key"));
    if (given.containsKey("kubernetes") || fragment.contains("autodiscovery:")) {
      added.put("bind", "192.0.2.11");
      if (!YamlExample.map(given.get("kubernetes")).containsKey("namespace")) {
        added.put("kubernetes.namespace", "starling-system");
      }
    } else {
      if (!given.containsKey("voteOnly")) {
        added.put("services", "[{name: web, ips: [192.0.2.100]}]");
      }
      if (given.get("peers") instanceof List<?> peers) {
        added.put("node", String.valueOf(YamlExample.map(peers.getFirst()).get("name")));
      } else if (!given.containsKey("oneNodeCluster")) {
        added.put("peers", PEERS);
      }
    }
    // An example with its key file is a whole file, and must name its own routers.
    if (fragment.contains("announce:") && !given.containsKey("keyFile")) {
      added.put("bgp", "{localAs: 65001, peers: [{address: 192.0.2.1, as: 65000}]}");
    }
    added.keySet().removeIf(given::containsKey);
    return added.entrySet().stream()
        .map(entry -> entry.getKey() + ": " + entry.getValue())
        .collect(Collectors.joining("\n", fragment + "\n", "\n"));
  }

  /** The command refuses programs in a file that others can write, as a umask may allow. */
  private Path write(String name, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(name), text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }
}
