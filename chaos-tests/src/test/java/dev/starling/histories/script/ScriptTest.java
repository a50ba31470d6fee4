package dev.starling.histories.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScriptTest {
  private static final Path HOME = Path.of("..");
  private static final String EXACT =
      """
      hosts 3
      pace exact
      expect lab outage: a cause

      apps n1
      wait 0.25s
      partition n2 for 2s
      rest
      end apps n1
      drain n3
      wait 1s
      """;

  @Test
  void theLabGetsItsNearestFaultsEachWithADuration() {
    assertThat(Script.parse("file", EXACT).history("name", "").steps())
        .containsExactly(
            Step.overlapping(Kind.WEB, "n1", 9.25, 0),
            Step.overlapping(Kind.DB, "n1", 9.25, 0.25),
            Step.overlapping(Kind.DATAGRAMS, "n2", 2, 9),
            Step.overlapping(Kind.DRAIN, "n3", 1, 1));
  }

  @Test
  void aWaitAfterAwaitCountsFromTheEndOfTheFaults() {
    Script script = Script.parse("file", "hosts 2\nswitch for 500ms\nawait\nwait 2s");

    assertThat(script.history("name", "").steps())
        .containsExactly(new Step(Kind.SWITCH, Step.ALL, 0.5, /* overlaps= */ false, 2));
  }

  @Test
  void commentsSpacesAndWindowsLineEndsChangeNothing() {
    String typed = "\uFEFF" + EXACT.replace(" ", " \t\u00A0").replace("\n", " # note\r\n  ");

    assertThat(Script.parse("file", typed).text()).isEqualTo(EXACT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ;                                | 1 | the script is empty
          wait 1s                          | 1 | expected 'hosts' first
          hosts 1                          | 1 | a number from 2 to 9
          hosts 2;hosts 3                  | 2 | is set twice
          hosts 2;;cabel n1 for 1s         | 3 | is unknown
          hosts 2;cable n3 for 1s          | 2 | but found 'n3'
          hosts 2;cable n1                 | 2 | expected 'for' and a time, but the line ends
          hosts 2;wait 1,5s                | 2 | a time such as 1.5s
          hosts 2;wait 601s                | 2 | at most 600s
          hosts 2;rest 1s                  | 2 | expected the end of the line
          hosts 2;rest;pace exact          | 3 | belongs above the first step
          hosts 2;prefer n1 n1             | 2 | is listed twice
          hosts 2;shared for 1s            | 2 | needs the option shared-check
          hosts 2;db n1                    | 2 | needs 'pace exact'
          hosts 2;pace exact;db n1;db n1   | 4 | is already under way
          hosts 2;end db n1                | 2 | no 'db n1'
          hosts 2;expect lab outage        | 2 | FINDING: CAUSE
          """)
  void aMistakeIsNamedWithItsFileAndLine(String lines, int number, String cause) {
    assertThatThrownBy(() -> Script.parse("file", lines.replace(';', '\n')))
        .hasMessageStartingWith("file:" + number + ": ")
        .hasMessageContaining(cause);
  }

  @Test
  void everyPrefixAndFlippedBitIsReadOrRefused() {
    for (int i = 0; i < EXACT.length(); i++) {
      ScriptCheck.check(EXACT.substring(0, i));
      for (int bit = 0; bit < 8; bit++) {
        char flipped = (char) (EXACT.charAt(i) ^ (1 << bit));
        ScriptCheck.check(EXACT.substring(0, i) + flipped + EXACT.substring(i + 1));
      }
    }
  }

  @Test
  void everyStoredScriptBeginsWithAComment() {
    assertThat(ScriptFile.select(HOME, ScriptFile.ALL))
        .isNotEmpty()
        .allSatisfy(file -> assertThat(file.path()).content().startsWith("# "));
  }

  @Test
  void aFileThatIsMissingOrInUtf16IsRefused(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("mine.txt");
    assertThatThrownBy(() -> ScriptFile.select(HOME, file.toString()))
        .hasMessageContaining("neither a file nor a script");

    Files.writeString(file, EXACT, StandardCharsets.UTF_16);
    assertThatThrownBy(() -> ScriptFile.select(HOME, file.toString()))
        .hasMessageContainingAll(file.toString(), "save it as UTF-8");
  }
}
