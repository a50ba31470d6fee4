package dev.starling.speaker.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Whatever the doctor can find that breaks clients has a cause in the verdict. */
class DoctorVerdictTest {
  private static final String TABLE = "doctor-verdict.txt";
  private static final String TOPIC = "dev/starling/cli/doctor/rules/Topic";
  private static final String TOOLS = "dev/starling/cli/.*";

  /** A place in the doctor's code, and its causes or the reason why it has none. */
  private record Row(String place, String decision) {
    List<String> causes() {
      return decision.contains(":") ? List.of() : List.of(decision.split(" ", -1));
    }
  }

  @Test
  void everyFindingOfTheDoctorHasADecision() throws IOException {
    List<String> places = new ArrayList<>();
    for (ClassModel type : ProductClasses.all()) {
      if (type.thisClass().asInternalName().matches(TOOLS)) {
        type.methods().forEach(method -> places.addAll(findingsOf(type, method)));
      }
    }
    assertThat(rows())
        .as("%s needs one row for each call of Topic.failure and Topic.warning", TABLE)
        .extracting(Row::place)
        .containsExactlyInAnyOrderElementsOf(places);
  }

  @Test
  void theSpeakerCanReportEveryCause() throws IOException {
    Set<String> constants = new HashSet<>();
    for (ClassModel type : ProductClasses.all()) {
      if (!type.thisClass().asInternalName().matches(TOOLS)) {
        constants.addAll(ProductClasses.constants(type));
      }
    }
    assertThat(rows().stream().flatMap(row -> row.causes().stream()))
        .isNotEmpty()
        .allMatch(constants::contains);
  }

  @Test
  void noFailureCountsAsHarmless() throws IOException {
    assertThat(rows())
        .filteredOn(row -> row.causes().isEmpty())
        .allSatisfy(
            row ->
                assertThat(row.decision())
                    .as(row.place())
                    .matches(
                        row.place().endsWith(" failure")
                            ? "(speaker|unseen): .+"
                            : "(speaker|unseen|harmless|intended): .+"));
  }

  private static List<String> findingsOf(ClassModel type, MethodModel method) {
    String owner = type.thisClass().asInternalName().replaceFirst(".*/", "");
    String name = method.methodName().stringValue().replaceAll("^lambda\\$|\\$\\d+$", "");
    List<String> found = new ArrayList<>();
    for (var element : method.code().map(code -> code.elementList()).orElse(List.of())) {
      if (element instanceof InvokeInstruction call
          && call.owner().asInternalName().equals(TOPIC)
          && Set.of("failure", "warning").contains(call.name().stringValue())) {
        found.add(owner + "." + name + " " + call.name().stringValue());
      }
    }
    return found;
  }

  private static List<Row> rows() throws IOException {
    try (var in = Objects.requireNonNull(DoctorVerdictTest.class.getResourceAsStream(TABLE))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.split(" += ", 2))
          .map(parts -> new Row(parts[0], parts[1]))
          .toList();
    }
  }
}
