package dev.starling.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.DialectId;
import dev.starling.cli.Console;
import dev.starling.cli.Starling;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.SettingsFeatures;
import dev.starling.settings.config.Surroundings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Compares {@code starling schema}, in an independent validator, with the parser. */
class SettingsSchemaTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final SchemaRegistry VALIDATORS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);
  private static final Surroundings HOST = new Surroundings("n1", "192.0.2.11", "lb");
  private static final String START = "keyFile: key\npeers: [{name: n2, address: 192.0.2.12}]\n";
  private static final List<String> FOLDERS =
      List.of("packaging", "kustomize", "manifests", "l2-speaker/src/test/resources");

  /** The forms and words that some setting takes. */
  private static final String SPELLINGS =
      """
      [null, true, false, 0, 1, 2, 80, 200, 80.0, "", "0", "1", "80", "0x50", " 2 ", "Yes", "OFF",
       "no", never, None, bind, localhost, main, default, External, Owner, BGP, 1s, 1.5 Sec, PT20S,
       15m, 1min 30s, 192.0.2.7, 192.0.2.7/24, "2001:db8::7", "::", "192.0.2.7, 2001:db8::7", n1,
       "n1 n2", tcp/443, 2xx, /bin/true, [], {}, [n1], [80], [192.0.2.7], [/bin/true, 1, null],
       [{}], [null], {n1: 2}]
      """;

  private static JsonNode printed;
  private static Schema schema;
  private static List<String> files;

  @BeforeAll
  static void print() throws IOException {
    StringWriter out = new StringWriter();
    Console console = new Console(new PrintWriter(out), new PrintWriter(out));
    assertThat(new Starling(_ -> 1, _ -> null, "test").run(console, "schema")).isZero();
    printed = JSON.readTree(out.toString());
    schema = VALIDATORS.getSchema(printed);
    files = storedFiles();
  }

  @Test
  void theSchemaIsValidAndDescribesItsValues() {
    assertThat(VALIDATORS.getSchema(SchemaLocation.of(DialectId.DRAFT_7)).validate(printed))
        .isEmpty();
    JsonNode timeout = printed.at("/definitions/detection/properties/timeout");
    assertThat(timeout.path("default").asString()).isEqualTo("200ms");
    assertThat(timeout.path("description").asString()).contains("4ms to 1m", "needs a restart");
    assertThat(printed.toString()).doesNotContain(".md");
  }

  @Test
  void everyStoredFileAndExampleIsValid() {
    assertThat(files).hasSizeGreaterThan(40);
    files.forEach(file -> assertThat(schema.validate(tree(file))).as(file).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http.port: 81\nhttp: {address: localhost}",
        "bgp.frr.programs: /opt/frr\nbgp.localAs: 65001",
        "x-a: &a {port: 81}\nhttp: {<<: *a}",
        "connections: off\ndetection:\nwitness:",
        "services: {name: 80, ips: 192.0.2.100, connections.reset: yes, checks: {tcp: 80}}",
        "services: [{name: a, ips: [192.0.2.100], balance.hash: Client}]"
      })
  void shortFormsAreValid(String lines) {
    assertThat(ConfigFile.read(START + lines, HOST).faults()).isEmpty();
    assertThat(schema.validate(tree(START + lines))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          restartgrace: 30s                                              | restartgrace
          restartGrace: 30                                               | restartGrace
          restartGrace: true                                             | restartGrace
          detection: {timeout: 200 mss}                                  | timeout
          detection.timout: 1s                                           | timout
          timeout: 1s                                                    | timeout
          port: 70000                                                    | port
          http.port: http                                                | port
          realtime: maybe                                                | realtime
          spread: equal                                                  | spread
          connections: on                                                | connections
          witness: [192.0.2.300]                                         | witness
          witness: router.example                                        | witness
          services: [web]                                                | services
          services: [{name: a}]                                          | ips
          services: {name: a, ip: 192.0.2.100}                           | ip
          services: [{name: a, ips: []}]                                 | ips
          services: [{name: a, ips: [{address: 192.0.2.100}]}]           | address
          services: [{name: a, ips: 192.0.2.9, address: 192.0.2.100}]    | address
          services: [{name: a, ips: 192.0.2.9, announce: [arp]}]         | announce
          services: [{name: a, ips: 192.0.2.9, balance: {port: 80}}]     | port
          services: [{name: a, ips: 192.0.2.9, onClaim: systemctl start}]| onClaim
          services: [{name: a, ips: 192.0.2.9, checks: [{url: /}]}]      | url
          bgp: {localAs: 1, peers: [{address: 192.0.2.1}]}               | as
          bgp: {localAs: 1, peers: [{as: 2, password: x}]}               | password
          """)
  void aTypicalMistakeIsRefusedByName(String lines, String name) {
    assertThat(ConfigFile.read(START + lines, HOST).faults()).isNotEmpty();
    assertThat(schema.validate(tree(START + lines)).toString()).contains(name);
  }

  /** Sets each setting of a stored file to each spelling, so a reader's new word fails here. */
  @Test
  @Tag("exhaustive")
  void whatTheParserAcceptsIsValid() {
    List<JsonNode> trees =
        files.stream()
            .filter(SettingsSchemaTest::isAccepted)
            .map(SettingsSchemaTest::tree)
            .toList();
    JsonNode spellings = tree(SPELLINGS);
    List<String> refused = new ArrayList<>();
    Set<String> tried = new HashSet<>();
    for (Setting setting : SettingsFeatures.TABLE) {
      JsonNode file = bestFor(setting, trees).deepCopy();
      ObjectNode section = sectionOf(setting, file);
      // Rows of one name and kind share their reader.
      if (section != null && tried.add(setting.name() + setting.kind())) {
        for (JsonNode value : spellings) {
          section.set(setting.name(), value);
          if (!schema.validate(file, OutputFormat.BOOLEAN) && isAccepted(file.toString())) {
            refused.add(setting.key() + ": " + value);
          }
        }
      }
    }
    assertThat(refused).isEmpty();
    assertThat(tried).hasSizeGreaterThan(100);
  }

  /** Returns the smallest of the files that have most of the setting's path. */
  private static JsonNode bestFor(Setting setting, List<JsonNode> trees) {
    String pointer = "/" + setting.key().replace("[]", ".0").replace('.', '/');
    Comparator<JsonNode> byPath = Comparator.comparingInt(tree -> -depth(tree, pointer));
    return trees.stream()
        .min(byPath.thenComparingInt(tree -> tree.toString().length()))
        .orElseThrow();
  }

  private static int depth(JsonNode tree, String pointer) {
    return tree.at(pointer).isMissingNode()
        ? depth(tree, pointer.substring(0, pointer.lastIndexOf('/')))
        : pointer.length();
  }

  /** Creates the sections on the way; null if a list on the way has none. */
  private static @Nullable ObjectNode sectionOf(Setting setting, JsonNode file) {
    JsonNode at = file;
    List<String> names = List.of(setting.key().split("\\.", -1));
    for (String name : names.subList(0, names.size() - 1)) {
      if (name.endsWith("[]")) {
        at = at.path(name.replace("[]", "")).path(0);
      } else if (at instanceof ObjectNode parent) {
        at = parent.path(name).isObject() ? parent.path(name) : parent.putObject(name);
      }
    }
    return at instanceof ObjectNode section ? section : null;
  }

  private static List<String> storedFiles() throws IOException {
    List<String> found = new ArrayList<>();
    for (YamlExample example : SettingsExamplesTest.examples()) {
      example.settings().forEach(text -> found.add(SettingsExamplesTest.completed(text)));
    }
    for (String folder : FOLDERS) {
      try (Stream<Path> all = Files.walk(YamlExample.HOME.resolve(folder))) {
        for (Path file : all.filter(it -> it.toString().endsWith(".yaml")).sorted().toList()) {
          String text = Files.readString(file);
          // The examples of a released manual share one file.
          Stream.concat(
                  Stream.of(text.split("(?m)^---\\n")),
                  YamlExample.embedded(YamlExample.documents(text)))
              .filter(settings -> settings.matches("(?ms).*^keyFile:.*"))
              .forEach(found::add);
        }
      }
    }
    return found;
  }

  private static boolean isAccepted(String text) {
    return ConfigFile.read(text, HOST).faults().isEmpty();
  }

  private static JsonNode tree(String yaml) {
    var load = new Load(LoadSettings.builder().setSchema(new CoreSchema()).build());
    return JSON.valueToTree(load.loadFromString(yaml));
  }
}
