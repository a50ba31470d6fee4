package dev.starling.speaker.cli.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.speaker.status.json.JsonTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerdictTest {
  @Test
  void theWorstFindingsFollowTheVerdictAndTheOthersAreCounted() throws IOException {
    assertThat(print(false))
        .contains("finding    n1: Fault 1.\n  remedy   Fix 1.", "Fault 5.", "and 4 more; see --all")
        .doesNotContain("Fault 6.");
    assertThat(print(true)).contains("Fault 7.", "and 2 more\n");
  }

  @Test
  void aProblemOfTheAskedSpeakerIsPrintedOnce() throws IOException {
    assertThat(print(false)).containsOnlyOnce("Fault 0.");
  }

  private static String print(boolean all) throws IOException {
    List<JsonTree> findings = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      findings.add(
          tree("{'nodes':['n1'],'message':'Fault %1$s.','remedy':'Fix %1$s.'}".formatted(i)));
    }
    StringWriter out = new StringWriter();
    new Verdict("warning", "All IPs are announced.", findings, 10)
        .print(
            tree("{'node':'n1','problems':[{'message':'Fault 0.'}]}"), all, new PrintWriter(out));
    return out.toString();
  }

  private static JsonTree tree(String json) throws IOException {
    return JsonTree.read(json.replace('\'', '"').getBytes(UTF_8));
  }
}
