package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusAddressesTest {
  @TempDir Path folder;
  private final List<String> warnings = new ArrayList<>();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                            | 127.0.0.1:7473
          {address: 0.0.0.0}            | 127.0.0.1:7473
          {port: 7480}                  | 127.0.0.1:7480 127.0.0.1:7473
          {address: "::", port: 7480}   | 127.0.0.1:7480 127.0.0.1:7473
          {address: 192.0.2.1}          | 192.0.2.1:7473 127.0.0.1:7473
          {address: "::1"}              | [0:0:0:0:0:0:0:1]:7473 127.0.0.1:7473
          """)
  void theSettingsComeBeforeTheDefault(String http, String expected) throws IOException {
    assertThat(addresses(http)).containsExactly(expected.split(" ", -1));
    assertThat(warnings).isEmpty();
  }

  @Test
  void settingsWithAFaultAreNamed() throws IOException {
    assertThat(addresses("{port: none}")).containsExactly("127.0.0.1:7473");
    assertThat(warnings).singleElement().asString().contains("starling.yaml has faults");
  }

  @Test
  void missingSettingsAreNoFault() {
    assertThat(StatusAddresses.of(folder.resolve("none"), warnings::add))
        .containsExactly("127.0.0.1:7473");
    assertThat(warnings).isEmpty();
  }

  private List<String> addresses(String http) throws IOException {
    String text = "node: n1\nbind: 192.0.2.1\nkeyFile: key\nkubernetes: {namespace: here}\nhttp: ";
    return StatusAddresses.of(
        Files.writeString(folder.resolve("starling.yaml"), text + http), warnings::add);
  }
}
