package dev.starling.core.health.serviceprobe;

import static dev.starling.core.Cast.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.cluster.DescriptionExchange;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.health.serviceprobe.RoundResult.Forwarding;
import dev.starling.core.health.serviceprobe.RoundResult.ProxyHealth;
import dev.starling.core.health.serviceprobe.ServiceProbeRound.Kind;
import dev.starling.core.step.StepEffects;
import dev.starling.membership.View;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The speaker is b, beside a and c. */
class PartnersTest {
  private static final long MINUTE_NANOS = 60_000_000_000L;
  private static final RoundResult FROM_AFAR =
      new RoundResult(
          1,
          Map.of(),
          /* remote= */ true,
          Forwarding.UNKNOWN,
          ProxyHealth.UNKNOWN,
          ProxyHealth.UNKNOWN);

  private final MemberTable members = new MemberTable(member("b"), "b");
  private final Partners partners = new Partners("b", members);

  @BeforeEach
  void formGroup() {
    View view = Cast.view(1, "a", "b", "c");
    members.expect(Cast.setOf("a", "b", "c"));
    members.install(view);
    var exchange = new DescriptionExchange(member("b"), members, new LocalMemberState());
    for (String peer : List.of("a", "c")) {
      exchange.received(member(peer), Cast.said(1, view, Cast.GOOD), 0, new StepEffects());
    }
    partners.update(0);
  }

  @Test
  void theNextByNameProbesUnlessOnlyAnotherServes() {
    assertThat(partners.choose(_ -> true, 0)).isEqualTo(member("c"));
    assertThat(partners.choose(_ -> true, 1)).isEqualTo(member("a"));
    assertThat(partners.choose("a"::equals, 0)).isEqualTo(member("a"));
    assertThat(partners.choose(_ -> false, 0)).isEqualTo(member("c"));
  }

  @Test
  void aRoundThatShowsNothingMovesTheChoiceOnUnlessItIsAComparison() {
    partners.record(roundWithC(Kind.COMPARE), RoundResult.empty(1));
    assertThat(partners.choose(_ -> true, 0)).isEqualTo(member("c"));

    partners.record(roundWithC(Kind.SAMPLE), RoundResult.empty(1));
    assertThat(partners.choose(_ -> true, 0)).isEqualTo(member("a"));
  }

  @Test
  void aMemberOnAnotherSubnetIsPassedOverForAMinuteUnlessItIsTheLast() {
    assertThat(partners.isOutOfReach(member("c"), FROM_AFAR)).isTrue();
    partners.passOver(member("c"), 0);

    partners.update(MINUTE_NANOS - 1);
    assertThat(partners.all()).containsExactly(member("a"));
    assertThat(partners.isOutOfReach(member("a"), FROM_AFAR)).isFalse();

    partners.update(MINUTE_NANOS);
    assertThat(partners.all()).containsExactly(member("c"), member("a"));
  }

  private static ServiceProbeRound roundWithC(Kind kind) {
    return new ServiceProbeRound(
        1,
        member("c"),
        kind,
        List.of(),
        /* forwarded= */ null,
        /* asksProxy= */ false,
        Set.of(),
        Set.of());
  }
}
