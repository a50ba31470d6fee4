package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BindLinkProblemsTest {
  private static final InetAddress BIND = InetAddress.getLoopbackAddress();
  private static final List<Problem> FOUND =
      List.of(
          new Problem("peer_silent", "n2", "", ""),
          new Problem("clock_offset", "n3", "", ""),
          new Problem("peer_silent", "n4", "", ""));

  @Test
  void aLinkWithoutCarrierReplacesTheSilentPeers() {
    List<Problem> shown = new BindLinkProblems(BIND, () -> FOUND, () -> Optional.of("eth0")).get();
    assertThat(shown).extracting(Problem::cause).containsExactly("bind_link_down", "clock_offset");
    assertThat(shown.getFirst().message()).contains("eth0", "no carrier");
  }

  @Test
  void aWorkingLinkChangesNothing() {
    assertThat(new BindLinkProblems(BIND, () -> FOUND).get()).isEqualTo(FOUND);
  }
}
