package dev.starling.chaos.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run of {@code starling doctor --json}. */
public record Diagnosis(int exitCode, JsonNode json) {
  /**
   * Runs the doctor.
   *
   * @param wrapper the command that starts it, such as {@code ip netns exec NAME}
   */
  public static Diagnosis of(List<String> wrapper, Path settings, String... more) {
    List<String> words = new ArrayList<>(List.of("sh", "-c", "\"$@\"; echo \"exit $?\"", "sh"));
    words.addAll(wrapper);
    words.add(Needs.home().resolve("bin/starling").toString());
    words.addAll(List.of("doctor", "--json", "--config", settings.toString()));
    words.addAll(List.of(more));
    List<String> lines = Command.run(words).lines().toList();
    assertThat(lines).as("one JSON object, and nothing on standard error").hasSize(2);
    try {
      int code = Integer.parseInt(lines.getLast().substring("exit ".length()));
      return new Diagnosis(code, new ObjectMapper().readTree(lines.getFirst()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Stream<JsonNode> findings() {
    return json.path("findings").valueStream();
  }

  /** Asserts a finding whose message has these words, and returns its command. */
  public String has(String check, String level, String... words) {
    Optional<JsonNode> found =
        findings()
            .filter(each -> each.path("check").asText().equals(check))
            .filter(each -> each.path("level").asText().equals(level))
            .filter(each -> Stream.of(words).allMatch(each.path("message").asText()::contains))
            .findFirst();
    assertThat(found).as("%s %s %s in %s", check, level, List.of(words), this).isPresent();
    return found.orElseThrow().path("command").asText("");
  }

  /** Asserts that each of these checks has only passes. */
  public void passes(String... checks) {
    for (String check : checks) {
      assertThat(
              findings()
                  .filter(each -> each.path("check").asText().equals(check))
                  .map(each -> each.path("level").asText()))
          .as("%s in %s", check, this)
          .containsOnly("pass");
    }
  }

  /** Returns the warnings and failures, except for the CPU, which parallel tests compete for. */
  public List<String> complaints() {
    return findings()
        .filter(each -> each.hasNonNull("remedy") && !each.path("check").asText().equals("cpu"))
        .map(each -> each.path("message").asText())
        .toList();
  }

  @Override
  public String toString() {
    return findings()
        .map(each -> each.path("level") + " " + each.path("check") + " " + each.path("message"))
        .collect(Collectors.joining("\n", "\n", "\n"));
  }
}
