package dev.starling.kube.deadnode.marks.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.kube.deadnode.marks.rules.NodeMarks;
import dev.starling.kube.deadnode.marks.rules.PodRef;
import dev.starling.kube.deadnode.marks.rules.Slice;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

class DeadNodeFuzzTest {
  private static final String SAFE = "[a-z0-9][-.a-z0-9]*";

  @FuzzTest
  void noTextNamesAPodThatIsUnsafeInAPath(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    List<PodRef> pods = new ArrayList<>();
    NodeMarks marks = MarksCodec.decode(text);
    if (marks != null) {
      assertThat(marks.pauseMillis()).isNotNegative();
      assertThat(MarksCodec.decode(MarksCodec.encode(marks))).isNotNull();
      pods.addAll(marks.pods());
    }
    try {
      Slice slice = ReadersTest.slice(text);
      if (slice != null) {
        slice.endpoints().stream().flatMap(it -> Stream.ofNullable(it.pod())).forEach(pods::add);
      }
    } catch (IOException _) {
      // No JSON.
    }
    assertThat(pods.stream().flatMap(pod -> Stream.of(pod.namespace(), pod.name(), pod.uid())))
        .allMatch(part -> part.matches(SAFE));
  }
}
