package dev.starling.chaos.history.judge;

import static dev.starling.histories.script.Step.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MoveRulesTest {
  private final MadeUp three = new MadeUp(Setup.of(3));

  @ParameterizedTest
  @EnumSource(names = {"FIREWALL", "SWITCH", "SHARED", "ROUTER", "KEYS"})
  void aMoveAfterAnOrdinaryEventIsNeedlessAlsoIfTheIpReturns(Kind kind) {
    MadeUp even = new MadeUp(Setup.of(3, Option.EVEN_SPREAD));
    even.fault(kind, kind.strikesOneHost() ? "n1" : ALL, 10, 10.5);

    even.move(Service.DNS, 10.4, "n2").move(Service.DNS, 11, "n1");

    assertThat(Judge.rule(even.seen()).findings())
        .hasSize(Service.DNS.ips().size())
        .allMatch(each -> each.rule() == Rule.NEEDLESS_MOVE && each.at() < 11);
  }

  @Test
  void aFirewallCostsAnIpOnlyAfterTheStallGrace() {
    MadeUp longer = new MadeUp(Setup.of(3)).fault(Kind.FIREWALL, "n1", 10, 13.7);
    assertThat(longer.move(Service.WEB, 13.1, "n2").broken()).isEmpty();
    assertThat(three.fault(Kind.FIREWALL, "n1", 10, 12.5).move(Service.WEB, 12, "n2").broken())
        .containsExactly(Rule.NEEDLESS_MOVE);
  }

  @Test
  void anIpReturnsAtAnyTimeUnlessFailbackIsNever() {
    three.fault(Kind.STOP, "n1", 10, 14).move(Service.DNS, 10, "n2").move(Service.WEB, 10, "n2");

    assertThat(three.move(Service.DNS, 50, "n1").broken()).isEmpty();
    assertThat(three.move(Service.WEB, 50, "n1").broken()).containsExactly(Rule.NEEDLESS_MOVE);
  }

  @Test
  void aDisplacedIpGoesOnOnlyToAHostThatWasAway() {
    three.fault(Kind.POWER, "n1", 10, 30).move(Service.DNS, 11, "n3").move(Service.DNS, 15, "n2");

    assertThat(three.broken()).containsExactly(Rule.NEEDLESS_MOVE);
    assertThat(three.fault(Kind.RESTART, "n2", 9, 14).broken()).isEmpty();
  }

  @Test
  void onlyTheEvenSpreadMovesAnIpAfterAStandbyReturns() {
    MadeUp even = new MadeUp(Setup.of(3, Option.EVEN_SPREAD));

    assertThat(even.fault(Kind.STOP, "n2", 10, 14).move(Service.DNS, 18, "n2").broken()).isEmpty();
    assertThat(three.fault(Kind.STOP, "n2", 10, 14).move(Service.DNS, 18, "n2").broken())
        .containsExactly(Rule.NEEDLESS_MOVE);
  }

  @Test
  void aDeadApplicationMovesOnlyItsOwnService() {
    assertThat(three.fault(Kind.WEB, "n1", 10, 14).move(Service.WEB, 11, "n2").broken()).isEmpty();
    assertThat(three.move(Service.DNS, 11, "n2").broken()).containsExactly(Rule.NEEDLESS_MOVE);
  }

  @Test
  void clientsMayReachBothOwnersWhileAPartitionHeals() {
    three.fault(Kind.PORT, "n1", 10, 10.4).move(Service.WEB, 10.3, "n2");

    assertThat(three.move(Service.WEB, 10.5, "n1").move(Service.WEB, 10.7, "n2").broken())
        .isEmpty();
  }
}
