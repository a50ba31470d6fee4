package dev.starling.netfilter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class IntactCheckTest {
  private int generation;
  private boolean intact = true;
  private int listings;
  private final IntactCheck check = new IntactCheck(() -> generation);

  @Test
  void anUnchangedRulesetIsListedOnlyForTheAudit() throws IOException {
    for (int i = 0; i <= IntactCheck.SKIPS_MAX; i++) {
      assertThat(passes()).isTrue();
    }
    assertThat(listings).isOne();
    intact = false;
    assertThat(passes()).isFalse();
  }

  @Test
  void theFirstCheckAfterACommitFindsTheDamageAndSoDoesEachLaterOne() throws IOException {
    assertThat(passes()).isTrue();
    generation++;
    intact = false;
    assertThat(passes()).isFalse();
    assertThat(passes()).isFalse();
  }

  @Test
  void aCommitDuringTheListingCausesAnotherListing() throws IOException {
    assertThat(check.run(() -> ++generation > 0)).isTrue();
    intact = false;
    assertThat(passes()).isFalse();
  }

  private boolean passes() throws IOException {
    return check.run(
        () -> {
          listings++;
          return intact;
        });
  }
}
