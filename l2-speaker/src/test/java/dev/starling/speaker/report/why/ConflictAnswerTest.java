package dev.starling.speaker.report.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.speaker.Samples;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.status.json.Json;
import dev.starling.status.why.Subject;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConflictAnswerTest {
  private static final String MAC = "02:00:00:00:00:99";

  private static Problem conflict(List<String> ips) {
    return new Problem(ProblemCode.ADDRESS_CONFLICT.word(), MAC, "", "", ips);
  }

  @Test
  void whyFindsTheFourthIpOfAConflict() {
    var problem = conflict(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.80"));
    var status = new StatusAssembler(Samples.status()).problems(List.of(problem)).build();
    Answerer answerer = WhySamples.answerer(status, BgpReport.NONE, List.of());
    assertThat(Json.text(answerer.answer(Subject.of("web"), true))).contains(MAC);
    assertThat(Json.text(answerer.answer(Subject.of("mail"), true))).doesNotContain(MAC);
  }

  @Test
  void theIpsAreBoundedAndAbsentFromJsonIfEmpty() {
    assertThat(conflict(Collections.nCopies(17, "10.0.0.1")).ips()).hasSize(16);
    assertThat(Json.text(conflict(List.of("10.0.0.1")))).contains("ips");
    assertThat(Json.text(conflict(List.of()))).doesNotContain("ips");
  }
}
