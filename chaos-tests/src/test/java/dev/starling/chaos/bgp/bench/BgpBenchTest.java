package dev.starling.chaos.bgp.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BgpBenchTest {
  @Test
  void theTableHasMediansAndSaysWhyACellIsEmpty() {
    BgpResults results = new BgpResults();
    List.of(1200.0, 140.4, 99.0).forEach(value -> results.add("A", Row.BFD, value));
    results.remark("B", Row.BFD, "no BFD");
    results.add("A", Row.MEMORY, 20);
    results.remark("A", Row.MEMORY, "bgpd 15");

    assertThat(results.table(List.of("A", "B"), List.of(Row.BFD, Row.MEMORY)))
        .isEqualTo(
            """
            | median (least..most) | target | A | B |
            |---|---|---|---|
            | gap after a power cut, BFD 3 x 50 ms, ms | 200 | 140 (99..1,200) | no BFD |
            | memory that BGP adds to a node, MiB | 40 | 20 (20..20); bgpd 15 | not measured |
            """);
  }

  @Test
  void theHelpListsEveryRow() throws IOException {
    String help = Files.readString(Path.of("../bin/bench")).replaceAll(" +", " ");

    assertThat(Row.values()).allSatisfy(row -> assertThat(help).contains("# " + row.word() + " "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--runs=0", "--row=cut", "--product=keepalived-1s"})
  void refusesWrongOptions(String option) {
    assertThat(BgpBenchCommand.commandLine().execute("--bgp", option)).isEqualTo(2);
  }
}
