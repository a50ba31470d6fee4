package dev.starling.chaos.packages;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Prometheus' own engine evaluates the alert rules on the series in {@code alert-cases.yaml}. */
@Tag("packages")
@Tag("light")
@Tag("long")
final class AlertRulesIT {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  @TempDir private Path folder;

  @Test
  void everyRuleFiresAndClearsAsItsCasesSay() throws IOException {
    String promtool = Needs.install("chaos-tests/promtool");
    List<JsonNode> rules = AlertRulesTest.rules();
    write(rules);
    run(promtool, "check", "rules", "rules.yaml");

    // A case would have to repeat the other annotations, which are constant text.
    rules.forEach(rule -> ((ObjectNode) rule.path("annotations")).retain("summary"));
    write(rules);
    Files.copy(AlertRulesTest.CASES, folder.resolve("cases.yaml"));
    run(promtool, "test", "rules", "cases.yaml");
  }

  /** JSON is YAML. */
  private void write(List<JsonNode> rules) throws IOException {
    var groups = Map.of("groups", List.of(Map.of("name", "starling", "rules", rules)));
    new ObjectMapper().writeValue(folder.resolve("rules.yaml").toFile(), groups);
  }

  private void run(String... command) {
    Processes.check(new ProcessBuilder(command).directory(folder.toFile()), LIMIT);
  }
}
