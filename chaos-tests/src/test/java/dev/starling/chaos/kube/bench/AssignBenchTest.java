package dev.starling.chaos.kube.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class AssignBenchTest {
  private final AssignResults results =
      new AssignResults(new AssignBench.Sizes(3, 500, 20, 1_000), _ -> {});

  @Test
  void theTableHasAColumnForEachProductAndSaysWhatIsMissing() {
    results.firstAnnouncement("Starling", List.of(90.0, 30.0, 40.0));
    results.atRest("Starling", new TreeMap<>(Map.of("get /livez", 12, "watch pods", 1)));
    results.atRest("MetalLB", new TreeMap<>());
    results.burst("MetalLB", new Services.Times(4_000, 50_040, 50_460), new TreeMap<>());

    assertThat(results.table(List.of("Starling", "MetalLB")))
        .contains(
            "| 40 (30..90) | not measured |",
            "| 12 get /livez; 1 watch pods | none |",
            "| 1,000 Services at once: all created, s |  | not measured | 4.0 |",
            "all announced, s | no slower | not measured | 50.5 |");
  }

  @Test
  void addedMemoryPairsTheSpeakersBySizeAndCountsAControllerInFull() {
    results.addedMemory("Starling", List.of(110.0, 101.0, 106.0), List.of(100.0, 102.0, 101.0));
    results.addedMemory("MetalLB", List.of(50.0, 51.0, 52.0, 45.0), List.of(50.0, 51.0, 52.0));

    assertThat(results.table(List.of("Starling", "MetalLB")))
        .contains("| 10 | 8.0 (14.0) | 45.0 (45.0) |");
  }

  @Test
  void eachRequestOfTheAuditLogCountsOnceAndOnlyWhenItsLineIsComplete(@TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("audit.log");
    Files.writeString(
        file,
        """
        {"verb":"get","requestURI":"/livez?timeout=5s"}
        {"verb":"watch","requestURI":"/api/v1/pods","objectRef":{"resource":"pods"}}
        {"verb":"get","requestURI":"/livez"}
        {"verb":"list",""");
    AuditLog log = new AuditLog(folder);
    assertThat(log.take()).isEqualTo(Map.of("get /livez", 2, "watch pods", 1));

    Files.writeString(
        file, "\"objectRef\":{\"resource\":\"leases\"}}\n", StandardOpenOption.APPEND);

    assertThat(log.take()).isEqualTo(Map.of("list leases", 1));
    assertThat(log.take()).isEmpty();
  }

  @Test
  void wrongOptionsAreRefusedBeforeAnythingStarts() {
    for (String option :
        List.of("--runs=0", "--services=22", "--burst=-1", "--rest-seconds=0", "--product=x")) {
      assertThat(new CommandLine(new AssignBenchCommand()).execute(option)).as(option).isEqualTo(2);
    }
  }
}
