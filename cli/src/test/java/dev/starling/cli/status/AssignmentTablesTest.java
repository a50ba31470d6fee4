package dev.starling.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AssignmentTablesTest {
  @Test
  void anotherSpeakerSaysHowToAskTheLeader() {
    assertThat(
            table("'role':'standby','leader':'n1','namespace':'lb','podSelector':'app=starling'"))
        .contains(
            """
            assign     standby; n1 leads, and has the pools and Services
              ask it   kubectl -n lb exec $(kubectl -n lb get pod -o name -l 'app=starling' \
            --field-selector spec.nodeName=n1) -- starling status
            """)
        .doesNotContain("POOL", "pending");
  }

  @Test
  void aLeaderThatWaitsDoesNotSayThatNothingIsPending() {
    assertThat(table("'role':'leader','waitingFor':'no connection'"))
        .contains("assign     leader, waiting: no connection\n");
  }

  @Test
  void findingsBeyondTheFirstAreCounted() {
    assertThat(
            table(
                "'findingCount':5001,'findings':[{'service':'shop/web'}" + ",{}".repeat(199) + "]"))
        .contains("shop/web", "and 4976 more");
  }

  private static @Nullable String table(String fields) {
    return StatusCheck.check(("{'assignment':{" + fields + "}}").replace('\'', '"'));
  }
}
