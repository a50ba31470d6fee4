package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.doctor.rules.Topic;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.membership.PeerProblem;
import dev.starling.netfilter.Obstacle;
import dev.starling.settings.PageTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProblemCodeTest {
  private static final Path SOURCE =
      Path.of("../speaker-core/src/main/java/dev/starling/core/step/problems/ProblemCode.java");
  private static final Pattern TABLE = Pattern.compile("(?s)// Table: (\\S+)(.*?)(?=\n  // )");
  private static final Pattern ROW = Pattern.compile("(?s)/\\*\\*(.*?)\\*/([^/]*)");
  private static final Pattern NAME = Pattern.compile("(\\w+)\\(");

  @Test
  void thePageHasEveryCode() throws IOException {
    List<ProblemCode> missing = new ArrayList<>(List.of(ProblemCode.values()));
    for (var table : TABLE.matcher(Files.readString(SOURCE)).results().toList()) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("`cause`", "meaning or remedy"));
      for (var row : ROW.matcher(table.group(2)).results().toList()) {
        var codes =
            NAME.matcher(row.group(2))
                .results()
                .map(it -> ProblemCode.valueOf(it.group(1)))
                .toList();
        missing.removeAll(codes);
        var words = codes.stream().map(it -> "`" + it.word() + "`").toList();
        rows.add(List.of(String.join(", ", words), row.group(1).replaceAll("\n *\\*", "").strip()));
      }
      PageTable.check("status", table.group(1), rows);
    }
    assertThat(missing).allMatch(it -> it.name().startsWith("UNKNOWN"));
  }

  @Test
  void anUnknownCodeGetsTheDefaultOfItsFamily() {
    assertThat(ProblemCode.parse("bfd_new").topic()).isEqualTo(ProblemCode.Topic.BGP);
    assertThat(ProblemCode.parse("balance_new").severity()).isEqualTo(ProblemCode.Severity.WARNING);
    assertThat(ProblemCode.parse("")).isEqualTo(ProblemCode.UNKNOWN);
  }

  @Test
  void theDoctorHasEveryTopic() {
    assertThat(ProblemCode.Topic.values())
        .allSatisfy(it -> assertThat(Topic.values()).extracting(Topic::name).contains(it.name()));
  }

  /** The module netfilter cannot use the catalogue. */
  @Test
  void everyObstacleHasAnEntry() {
    assertThat(Obstacle.values())
        .allMatch(it -> ProblemCode.parse(it.code()).word().equals(it.code()));
  }

  /** The findings of a cycle would all hide one another. */
  @Test
  void noCodeExplainsItself() {
    List<ProblemCode> causes = List.of(ProblemCode.values());
    for (int i = causes.size(); i > 0; i--) {
      causes = causes.stream().flatMap(it -> it.explainedBy().stream()).distinct().toList();
    }
    assertThat(causes).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void eachProblemOfTheMembershipHasAnEntry(PeerProblem.Cause cause) {
    assertThat(ProblemCode.of(cause.about("n2", "message", "remedy")).code().name())
        .isEqualTo(cause.name());
  }
}
