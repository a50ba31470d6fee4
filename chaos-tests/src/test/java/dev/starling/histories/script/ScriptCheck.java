package dev.starling.histories.script;

import static org.assertj.core.api.Assertions.assertThat;

/** Any text is refused with its file and line, or is written back with the same meaning. */
final class ScriptCheck {
  private ScriptCheck() {}

  static void check(String text) {
    Script script;
    try {
      script = Script.parse("file", text);
    } catch (ScriptException e) {
      assertThat(e).hasMessageMatching("(?s)file:[1-9]\\d*: .+");
      return;
    }
    assertThat(Script.parse("written", script.text())).isEqualTo(script);
    assertThat(script.history("name", "").steps())
        .allMatch(step -> step.seconds() >= 0 && step.pauseSeconds() >= 0);
  }
}
