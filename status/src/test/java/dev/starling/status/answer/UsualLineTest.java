package dev.starling.status.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsualLineTest {
  @Test
  void theDocumentedFormsAreUsual() {
    assertThat(parse("owns -q web")).isEqualTo(new UsualLine("web", true, false, "", ""));
    assertThat(parse("owns 2001:db8::1 --json --address=[::1]:80"))
        .isEqualTo(new UsualLine("2001:db8::1", false, true, "[::1]:80", ""));
    assertThat(parse("status --check -o nagios -c /etc/s.yaml"))
        .isEqualTo(new UsualLine("", false, false, "", "/etc/s.yaml"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "owns",
        "owns web db",
        "owns web --help",
        "owns -q --quiet web",
        "owns web --json=false",
        "owns web -a",
        "owns -a -q web",
        "owns web -a 127.0.0.1:1 -c /s.yaml",
        "owns @file",
        "owns web -o nagios",
        "status --check",
        "status -o json",
        "status -o nagios web",
        "status -o nagios --watch",
        "status --service nagios",
        "drain -o nagios"
      })
  void everyOtherLineIsLeftToTheFullClient(String line) {
    assertThat(parse(line)).isNull();
  }

  private static @Nullable UsualLine parse(String line) {
    return UsualLine.parse(List.of(line.split(" ", -1)));
  }
}
