package dev.starling.frr.vty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.frr.state.FrrState.BfdState;
import dev.starling.frr.state.FrrState.SessionState;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** For any reply: an IOException, or a bounded state of printable texts and natural numbers. */
final class RepliesCheck {
  private RepliesCheck() {}

  static void check(String reply) {
    check(List.of(VtyReplies.version(reply)), List.of());
    Map<String, SessionState> sessions;
    Map<String, BfdState> bfd;
    try {
      sessions = VtyReplies.sessions(reply);
      bfd = VtyReplies.bfd(reply, reply);
    } catch (IOException e) {
      assertThat(e.getMessage()).startsWith("it");
      return;
    }
    assertThat(List.of(sessions.size(), bfd.size()))
        .allMatch(size -> size <= VtyReplies.ENTRIES_MAX);
    sessions.forEach(
        (name, each) ->
            check(
                List.of(name, each.state(), each.lastError()),
                List.of(each.uptimeMillis(), each.prefixesSent(), each.drops())));
    bfd.forEach(
        (name, each) ->
            check(
                List.of(name, each.state(), each.diagnostic()),
                List.of(each.uptimeMillis(), each.upEvents(), each.packetsSent())));
  }

  private static void check(List<String> texts, List<Long> numbers) {
    assertThat(texts).allMatch(text -> text.matches("[ -~]{0,402}"));
    assertThat(numbers).allMatch(number -> number >= 0);
  }
}
