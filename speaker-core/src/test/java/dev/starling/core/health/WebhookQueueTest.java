package dev.starling.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WebhookQueueTest {
  private static final long SECOND = 1_000_000_000L;

  private final WebhookQueue<String> queue = new WebhookQueue<>();

  @Test
  void aWebhookThatReturnsGetsItsMessagesInOrderAndDelaysNoOther() {
    queue.add("chat", "a", 0);
    queue.add("chat", "b", 0);
    queue.add("pager", "c", 0);
    assertThat(calls(5)).containsExactly("a 0", "c 0", "a 1", "a 3", "a 7", "b 7");
  }

  @Test
  void aMessageIsGivenUpAfterTenMinutes() {
    queue.add("chat", "a", 0);
    queue.add("chat", "b", 0);
    assertThat(calls(3_600)).hasSize(17).endsWith("a 543", "a 603", "b 603");
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void aStopTriesEachMessageOnceWithoutAPause() {
    queue.add("chat", "a", 5 * SECOND);
    queue.add("chat", "b", 5 * SECOND);
    queue.stop();
    assertThat(calls(3_600)).containsExactly("a 0", "b 0");
  }

  @Test
  void theOldestMessageMakesRoom() {
    for (int i = 0; i < WebhookQueue.WAITING_MAX; i++) {
      assertThat(queue.add("chat", "m" + i, 0)).isNull();
    }
    assertThat(queue.add("chat", "last", 0)).isEqualTo("m0");
  }

  /** Returns the calls of an hour, each with its second, while the chat server is down at first. */
  private List<String> calls(int downSeconds) {
    List<String> calls = new ArrayList<>();
    for (int second = 0; second < 3_600; second++) {
      long now = second * SECOND;
      for (var call = queue.poll(now); call != null; call = queue.poll(now)) {
        calls.add(call.message() + " " + second);
        queue.ended(call, second >= downSeconds || call.webhook().equals("pager"), now);
      }
    }
    return calls;
  }
}
