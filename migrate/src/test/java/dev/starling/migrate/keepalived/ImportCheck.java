package dev.starling.migrate.keepalived;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.migrate.keepalived.KeepalivedImport.Input;
import dev.starling.migrate.keepalived.KeepalivedImport.Result;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What must hold for the import of any files. */
final class ImportCheck {
  private static final Pattern PLACEHOLDER = Pattern.compile("<FILL-IN-([a-z]+)[\\w-]*>");
  private static final Pattern FIRST_NODE = Pattern.compile("(?m)^  - name: (?:&host1 )?(.*)");
  private static final Pattern IPV6_PEER = Pattern.compile("(?m)^    address: \".*:");

  private ImportCheck() {}

  /** Imports the hosts' files {@code a}, {@code b} and so on, under these host names. */
  static Result hosts(String... texts) {
    List<String> files = new ArrayList<>();
    List<Input> inputs = new ArrayList<>();
    for (String text : texts) {
      String name = Character.toString('a' + inputs.size());
      files.addAll(List.of(name, text));
      inputs.add(new Input(Path.of(name), name));
    }
    return convert(MemoryFiles.of(files.toArray(String[]::new)), inputs);
  }

  /** Imports files of hosts without a name. */
  static Result files(Sources sources, String... paths) {
    return convert(sources, Stream.of(paths).map(path -> new Input(Path.of(path), null)).toList());
  }

  private static Result convert(Sources sources, List<Input> inputs) {
    Result result = KeepalivedImport.convert(inputs, sources);
    for (String line : result.report()) {
      assertThat(line).matches("[A-Z][^:]+:|  [^:]+:[0-9]+\\P{Cc}+");
    }
    assertThat(result.remainders().values())
        .noneMatch(
            text -> text.lines().anyMatch(line -> line.strip().startsWith("vrrp_instance ")));
    if (result.settings() != null) {
      var _ = filled(result);
    }
    return result;
  }

  /** Fills in the placeholders as a user would, and requires that the settings are good. */
  static SpeakerSettings filled(Result result) {
    String settings = Objects.requireNonNull(result.settings());
    boolean ipv6 = IPV6_PEER.matcher(settings).find();
    Map<String, String> values = new HashMap<>();
    String text =
        PLACEHOLDER
            .matcher(settings)
            .replaceAll(
                found ->
                    values.computeIfAbsent(
                        found.group(), _ -> value(found.group(1), values.size() + 1, ipv6)));
    Matcher node = FIRST_NODE.matcher(text);
    assertThat(node.find()).isTrue();
    ConfigFile.Reading reading =
        ConfigFile.read(
            (text + "node: " + node.group(1) + "\n").getBytes(StandardCharsets.UTF_8),
            Surroundings.named("other"));
    assertThat(reading.faults()).as(text).isEmpty();
    return Objects.requireNonNull(reading.config());
  }

  private static String value(String kind, int n, boolean ipv6) {
    return switch (kind) {
      case "address" -> ipv6 ? "3fff:17::" + n : "198.19.77." + n;
      case "ip" -> "3fff:18::" + n;
      case "command" -> "/bin/true";
      default -> "filled" + n;
    };
  }

  /** A form feed separates the main files {@code a} and {@code b} and the file {@code d/c}. */
  static void check(byte[] bytes) {
    List<String> parts = List.of(new String(bytes, StandardCharsets.ISO_8859_1).split("\f", 3));
    Map<String, byte[]> files = new HashMap<>();
    for (int i = 0; i < parts.size(); i++) {
      files.put(
          List.of("a", "b", "d/c").get(i), parts.get(i).getBytes(StandardCharsets.ISO_8859_1));
    }
    try {
      var _ =
          parts.size() == 1
              ? files(new MemoryFiles(files), "a")
              : files(new MemoryFiles(files), "a", "b");
    } catch (ImportException e) {
      assertThat(e.getMessage()).matches("\\P{Cc}+");
      // Only a count may make the generated settings bad, never their form.
      if (String.valueOf(e.getMessage()).startsWith("the files exceed")) {
        assertThat(e.getMessage()).contains("at most");
      }
    }
  }
}
