package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.doctor.rules.Topic;
import dev.starling.core.ProblemCatalog;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.problems.ProblemKind;
import dev.starling.membership.PeerProblem;
import dev.starling.netfilter.Obstacle;
import dev.starling.settings.PageTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProblemCodeTest {
  private static final Path SOURCES = Path.of("../speaker-core/src/main/java");
  private static final Pattern TABLE = Pattern.compile("(?s)// Table: (\\S+)(.*?)(?=\n  // |;\n)");
  private static final Pattern ROW = Pattern.compile("(?s)/\\*\\*(.*?)\\*/([^/]*)");
  private static final Pattern NAME = Pattern.compile("(\\w+)\\(");

  @Test
  void thePageHasEveryCode() throws IOException {
    List<ProblemKind> missing = new ArrayList<>(ProblemCatalog.ALL);
    Map<String, List<List<String>>> tables = new TreeMap<>();
    for (Class<?> type : ProblemCatalog.ALL.stream().map(Object::getClass).distinct().toList()) {
      String source = Files.readString(SOURCES.resolve(type.getName().replace('.', '/') + ".java"));
      for (var table : TABLE.matcher(source).results().toList()) {
        var rows =
            tables.computeIfAbsent(
                table.group(1),
                _ -> new ArrayList<>(List.of(List.of("`cause`", "meaning and remedy"))));
        for (var row : ROW.matcher(table.group(2)).results().toList()) {
          var codes =
              NAME.matcher(row.group(2))
                  .results()
                  .map(it -> ProblemCatalog.parse(it.group(1).toLowerCase(Locale.ROOT)))
                  .toList();
          missing.removeAll(codes);
          var words = codes.stream().map(it -> "`" + it.word() + "`").toList();
          rows.add(
              List.of(String.join(", ", words), row.group(1).replaceAll("\n *\\*", "").strip()));
        }
      }
    }
    for (var table : tables.entrySet()) {
      PageTable.check("status", table.getKey(), table.getValue());
    }
    assertThat(missing)
        .as("codes that stand below no line // Table: NAME")
        .allMatch(it -> it.name().startsWith("UNKNOWN"));
  }

  @Test
  void anUnknownCodeGetsTheDefaultOfItsFamily() {
    assertThat(ProblemCatalog.parse("bfd_new").topic()).isEqualTo(ProblemKind.Topic.BGP);
    assertThat(ProblemCatalog.parse("balance_new").severity())
        .isEqualTo(ProblemKind.Severity.WARNING);
    assertThat(ProblemCatalog.parse("")).isEqualTo(ProblemCode.UNKNOWN);
  }

  @Test
  void theDoctorHasEveryTopic() {
    assertThat(ProblemKind.Topic.values())
        .allSatisfy(it -> assertThat(Topic.values()).extracting(Topic::name).contains(it.name()));
  }

  /** The module netfilter cannot use the catalogue. */
  @Test
  void everyObstacleHasAnEntry() {
    assertThat(Obstacle.values())
        .allMatch(it -> ProblemCatalog.parse(it.code()).word().equals(it.code()));
  }

  /** The findings of a cycle would all hide one another. */
  @Test
  void noCodeExplainsItself() {
    List<ProblemKind> causes = ProblemCatalog.ALL;
    for (int i = causes.size(); i > 0; i--) {
      causes =
          causes.stream().flatMap(it -> ProblemCatalog.causesOf(it).stream()).distinct().toList();
    }
    assertThat(causes).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void eachProblemOfTheMembershipHasAnEntry(PeerProblem.Cause cause) {
    assertThat(ProblemCatalog.kindOf(ProblemCode.of(cause.about("n2", "message", "remedy"))).name())
        .isEqualTo(cause.name());
  }
}
