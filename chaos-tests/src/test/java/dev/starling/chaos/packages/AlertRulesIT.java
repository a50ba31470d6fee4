package dev.starling.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.starling.chaos.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus' own engine evaluates the alert rules on the series in {@code alert-cases.yaml}. */
@Tag("parallel")
final class AlertRulesIT {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  @TempDir private Path folder;

  private record Result(int status, String output) {}

  @Test
  void everyRuleFiresAndClearsAsItsCasesSay() throws IOException, InterruptedException {
    Result found = run(PackageFiles.HOME.resolve("chaos-tests/promtool").toString());
    Needs.need(found.status == 0, found.output);
    String promtool = found.output.lines().toList().getLast();
    List<JsonNode> rules = AlertRulesTest.rules();
    write(rules);
    Result checked = run(promtool, "check", "rules", "rules.yaml");
    assertThat(checked.status).as(checked.output).isZero();

    // A case would have to repeat the description, which is constant text.
    rules.forEach(rule -> ((ObjectNode) rule.path("annotations")).remove("description"));
    write(rules);
    Files.copy(AlertRulesTest.CASES, folder.resolve("cases.yaml"));
    Result tested = run(promtool, "test", "rules", "cases.yaml");
    assertThat(tested.status).as(tested.output).isZero();
  }

  /** JSON is YAML. */
  private void write(List<JsonNode> rules) throws IOException {
    var groups = Map.of("groups", List.of(Map.of("name", "starling", "rules", rules)));
    new ObjectMapper().writeValue(folder.resolve("rules.yaml").toFile(), groups);
  }

  private Result run(String... command) throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(LIMIT)).as(command[0]).isTrue();
      return new Result(process.exitValue(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }
}
