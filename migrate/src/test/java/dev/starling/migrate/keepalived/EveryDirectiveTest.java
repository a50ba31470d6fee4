package dev.starling.migrate.keepalived;

import static dev.starling.migrate.keepalived.ConversionTest.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.migrate.keepalived.KeepalivedImport.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The import drops no directive of keepalived without a word. */
@Tag("exhaustive")
class EveryDirectiveTest {
  private static final Path CASES =
      Path.of("src/test/resources/dev/starling/migrate/keepalived/directives.txt");

  /** A case replaces the mark of its block. */
  private static final String FILE =
      """
      <top>
      global_defs {; <global>; }
      vrrp_script s { script /s; <script>; }
      vrrp_script s2 { script /s2 }
      vrrp_track_process p { process p; <process>; }
      vrrp_track_process p2 { process p2 }
      vrrp_sync_group g { group { j }; <group>; }
      vrrp_instance i {
        interface eth0; priority 10%1$s; unicast_src_ip 192.0.2.%1$s
        virtual_ipaddress { 192.0.2.9 }; track_script { s }; track_process { p }; <instance>
      }
      vrrp_instance j { virtual_ipaddress { 192.0.2.10 }; track_script { s weight -9 } }
      virtual_server 192.0.2.9 80 {
        lb_kind %2$s; protocol TCP; <server>
        real_server 192.0.2.1 80 { weight 3
          <real>; HTTP_GET { url { path /; <url>; }; <checker>; } }
        real_server 192.0.2.2 80 {; <real>; HTTP_GET { url { path /; <url>; }; <checker>; } }
      }
      """;

  static List<Arguments> cases() throws IOException {
    List<Arguments> cases = new ArrayList<>();
    String[] heading = {};
    for (String line : Files.readAllLines(CASES)) {
      if (line.startsWith("[")) {
        heading = line.substring(1, line.length() - 1).split(" ", 2);
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        for (String directive : line.split(", ", -1)) {
          cases.add(Arguments.of(heading[0], directive, heading[1]));
        }
      }
    }
    return cases;
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aDirectiveIsConvertedKeptOrReported(String block, String directive, String outcome) {
    Result result = convert(block, directive, "DR");
    String[] report = report(result).split("Not needed with Starling:", 2);
    String before = FILE.substring(0, FILE.indexOf("<" + block + ">"));
    String place = " a:" + before.split("; |\n", -1).length + "[,:]";

    assertThat(report(result)).doesNotContain("unknown in this place");
    switch (outcome) {
      case "converted" ->
          assertThat(settings(result)).isNotEqualTo(settings(convert(block, "", "DR")));
      case "warned" -> assertThat(report[0]).containsPattern(place);
      case "needless" -> assertThat(report[1]).containsPattern(place);
      case "kept" ->
          assertThat(convert(block, directive, "NAT").remainders().get("a"))
              .containsIgnoringWhitespaces(directive.replace(";", ""));
      default -> throw new IllegalArgumentException(outcome);
    }
  }

  private static String settings(Result result) {
    return String.valueOf(result.settings()).replaceAll("#.*", "");
  }

  private static Result convert(String block, String directive, String method) {
    String file =
        FILE.replace("<" + block + ">", directive).replaceAll("<\\w+>", "").replace("; ", "\n");
    return ImportCheck.hosts(file.formatted(1, method), file.formatted(2, method));
  }
}
