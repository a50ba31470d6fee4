package dev.starling.chaos.history.judge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Loss.Client;
import dev.starling.chaos.history.judge.Loss.Harm;
import dev.starling.chaos.history.judge.PairJudge.Ruling;
import dev.starling.histories.script.PairStep;
import dev.starling.histories.script.PairStep.Verb;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PairJudgeTest {
  @ParameterizedTest
  @CsvSource({
    "POWER, BROKEN, n2, 10, OWN_SHARE",
    "POWER, BROKEN, n3, 10, FINDING",
    "POWER, BROKEN, n2, 9, FINDING",
    "POWER, BROKEN, n2, 21, FINDING",
    "POWER, UNSERVED, n3, 10, FINDING",
    "GRACEFUL_STOP, BROKEN, n2, 11, FINDING",
    "GRACEFUL_STOP, UNSERVED, '', 10.5, OWN_SHARE",
    "GRACEFUL_STOP, UNSERVED, '', 10.7, FINDING",
    "GRACEFUL_STOP, MOVED, n2, 11, HOST_WITHDRAWN",
    "GRACEFUL_STOP, MOVED, n3, 20, FINDING",
    "DRAIN, MOVED, n2, 21, FINDING",
    "DRAIN, UNSERVED, '', 10, FINDING",
    "BALANCE_OFF, MOVED, n2, 11, HOST_WITHDRAWN",
    "BALANCE_OFF, BROKEN, n2, 11, FINDING",
    "WEIGHT, MOVED, n2, 11, FINDING",
    "STARVE, BROKEN, n2, 11, FINDING"
  })
  void anOperationExcusesOnlyWhatItMustCost(
      Verb verb, Harm harm, String host, double at, Ruling expected) {
    Client client = harm == Harm.MOVED ? Client.UDP_FLOW : Client.BUSY_CONNECTION;
    assertThat(rule(verb, List.of(), new Loss(client, 0, harm, host, "n1", at, at)))
        .containsExactly(expected);
  }

  @Test
  void aLossWithTheOptionsOffExcusesItsKindAtItsTime() {
    Loss broken = new Loss(Client.BUSY_CONNECTION, 0, Harm.BROKEN, "n1", "reset", 11, 11);
    assertThat(
            rule(
                Verb.STARVE,
                List.of(move("n1", "n2", 11)),
                move("n3", "n1", 12),
                move("n1", "n3", 14),
                broken))
        .containsExactly(Ruling.ALSO_OFF, Ruling.FINDING, Ruling.FINDING);
  }

  @ParameterizedTest
  @CsvSource({
    "FLUSH, n2, n1, 10.05, FLUSH_DETOUR",
    "FLUSH, n2, n1, 11, FINDING",
    "FLUSH, n2, n3, 10.05, FINDING",
    "FLUSH, n3, n1, 10.05, FINDING",
    "WEIGHT, n2, n1, 10.05, FINDING"
  })
  void aDetourLeadsToTheFlushedHostAndBackAtOnce(
      Verb verb, String via, String last, double at, Ruling expected) {
    assertThat(rule(verb, List.of(), move("n1", via, 10), move(via, last, at)))
        .containsExactly(expected, expected);
  }

  @Test
  void oneLossWithTheOptionsOffExcusesOneOfTheSameHarmAndLength() {
    List<Loss> off = List.of(move("n1", "n2", 11));
    Loss unserved = new Loss(Client.UDP_FLOW, 0, Harm.UNSERVED, "n1", "timeout", 11, 11);
    Loss slow = new Loss(Client.UDP_FLOW, 0, Harm.MOVED, "n1", "n2", 11, 11.9);

    assertThat(rule(Verb.STARVE, off, unserved, slow, move("n1", "n2", 11), move("n2", "n3", 11.1)))
        .containsExactly(Ruling.FINDING, Ruling.FINDING, Ruling.ALSO_OFF, Ruling.FINDING);
  }

  private static Loss move(String from, String to, double at) {
    return new Loss(Client.UDP_FLOW, 0, Harm.MOVED, from, to, at, at);
  }

  /** The operation strikes n2 from 10 s to 20 s. */
  private static List<Ruling> rule(Verb verb, List<Loss> off, Loss... on) {
    var played = new PairJudge.Played(new PairStep(verb, "n2", 0), 10, 20);
    return Stream.of(on)
        .map(new PairJudge(List.of(played), off, List.of(on), new Lateness(List.of()))::rule)
        .toList();
  }
}
