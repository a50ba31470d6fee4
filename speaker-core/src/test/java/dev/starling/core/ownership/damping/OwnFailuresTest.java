package dev.starling.core.ownership.damping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ownership.damping.DampingField.Count;
import org.junit.jupiter.api.Test;

class OwnFailuresTest {
  private static final long SECOND = 1_000_000_000L;

  private final OwnFailures own = new OwnFailures("n1");

  @Test
  void aFailureThatThisNodeAndAPeerBothCountIsOne() {
    own.linkFailed();
    own.adopt(Count.NONE.next(), 0);
    assertThat(own.count()).isEqualTo(new Count(1, 1, true));
  }

  @Test
  void aReportThatIsRepeatedDoesNotUndoADrain() {
    var told = new Count(4, 3, true);
    own.adopt(told, 0);
    assertThat(own.delays()).hasSize(1);
    own.clear();
    own.adopt(told, 0);
    assertThat(own.delays()).isEmpty();
  }

  @Test
  void theDelayOfALinkRunsFromItsReturnThoughOtherLinksWork() {
    own.adopt(new Count(1, 1, false), 0);
    own.linkFailed();
    own.update(true, _ -> true, false, 0);
    own.update(true, _ -> true, false, 60 * SECOND);
    assertThat(own.delays()).isEmpty();

    own.linksChanged(LinkFailures.Change.REGAINED);
    own.update(true, _ -> true, false, 60 * SECOND);
    assertThat(own.delays().getFirst().delay())
        .isEqualTo(new FailbackDelay("n1", "", 2, 65 * SECOND));
  }
}
