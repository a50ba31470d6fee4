package dev.starling.speaker.report.overview;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.speaker.report.node.NodeSamples;
import dev.starling.speaker.serve.http.BadRequest;
import dev.starling.speaker.serve.http.Query;
import dev.starling.status.answer.Answer;
import dev.starling.status.node.NodeStatus;

class CommandFuzzTest {
  private static final NodeStatus STATUS = NodeSamples.host();
  private static final CommandRoute ROUTE =
      new CommandRoute(STATUS::config, () -> STATUS, () -> null);

  @FuzzTest
  void anyBytesAreAQueryOrAResponseOrRefused(byte[] bytes) {
    String text = new String(bytes, ISO_8859_1);
    try {
      assertThat(ROUTE.answer(Query.of(text)).code()).isIn(200, 503);
    } catch (BadRequest e) {
      assertThat(e).message().isNotEmpty();
    }
    Answer answer = Answer.in(text);
    if (answer != null) {
      assertThat(text).endsWith(answer.body());
    }
  }
}
