package dev.starling.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShellWordsTest {
  @Test
  void onlyWordsThatAShellWouldChangeAreQuoted() {
    assertThat(ShellWords.command(List.of("/bin/x", "--a=b", "", "a b", "it's", "$x", "~", "=ls")))
        .isEqualTo("/bin/x --a=b '' 'a b' 'it'\\''s' '$x' '~' '=ls'");
  }

  @Test
  void aProgramIsNotTakenForAnAssignment() {
    assertThat(ShellWords.command(List.of("a=b", "c=d"))).isEqualTo("'a=b' c=d");
  }
}
