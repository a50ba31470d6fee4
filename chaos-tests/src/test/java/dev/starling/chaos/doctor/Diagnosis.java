package dev.starling.chaos.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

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
    int code = Integer.parseInt(lines.getLast().substring("exit ".length()));
    return new Diagnosis(code, new ObjectMapper().readTree(lines.getFirst()));
  }

  private Stream<JsonNode> findings() {
    return json.path("findings").valueStream();
  }

  /** Asserts a finding whose message has these words, and returns its command. */
  public String has(String check, String level, String... words) {
    Optional<JsonNode> found =
        findings()
            .filter(each -> each.path("check").asString().equals(check))
            .filter(each -> each.path("level").asString().equals(level))
            .filter(each -> Stream.of(words).allMatch(each.path("message").asString()::contains))
            .findFirst();
    assertThat(found).as("%s %s %s in %s", check, level, List.of(words), this).isPresent();
    return found.orElseThrow().path("command").asString("");
  }

  /** Asserts that each of these checks has only passes. */
  public void passes(String... checks) {
    for (String check : checks) {
      assertThat(
              findings()
                  .filter(each -> each.path("check").asString().equals(check))
                  .map(each -> each.path("level").asString()))
          .as("%s in %s", check, this)
          .containsOnly("pass");
    }
  }

  /** Returns the warnings and failures, except for the CPU, which parallel tests compete for. */
  public List<String> complaints() {
    return findings()
        .filter(each -> each.hasNonNull("remedy") && !each.path("check").asString().equals("cpu"))
        .map(each -> each.path("message").asString())
        .toList();
  }

  @Override
  public String toString() {
    return findings()
        .map(each -> each.path("level") + " " + each.path("check") + " " + each.path("message"))
        .collect(Collectors.joining("\n", "\n", "\n"));
  }
}
