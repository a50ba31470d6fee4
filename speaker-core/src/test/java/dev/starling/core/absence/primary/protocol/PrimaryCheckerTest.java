package dev.starling.core.absence.primary.protocol;

import static dev.starling.core.absence.primary.protocol.Model.Fault.APPLICATION_DIES;
import static dev.starling.core.absence.primary.protocol.Model.Fault.APPLICATION_HANGS;
import static dev.starling.core.absence.primary.protocol.Model.Fault.COMMAND_FAILS_EARLY;
import static dev.starling.core.absence.primary.protocol.Model.Fault.COMMAND_FAILS_LATE;
import static dev.starling.core.absence.primary.protocol.Model.Fault.COMMAND_FAILS_MIDWAY;
import static dev.starling.core.absence.primary.protocol.Model.Fault.DEAD_PORT;
import static dev.starling.core.absence.primary.protocol.Model.Fault.DRAIN;
import static dev.starling.core.absence.primary.protocol.Model.Fault.EMPTY_DISK;
import static dev.starling.core.absence.primary.protocol.Model.Fault.FIREWALL;
import static dev.starling.core.absence.primary.protocol.Model.Fault.HANG;
import static dev.starling.core.absence.primary.protocol.Model.Fault.ISOLATED_PORTS;
import static dev.starling.core.absence.primary.protocol.Model.Fault.OLD_DISK;
import static dev.starling.core.absence.primary.protocol.Model.Fault.PEER_ADDED;
import static dev.starling.core.absence.primary.protocol.Model.Fault.PEER_REMOVED;
import static dev.starling.core.absence.primary.protocol.Model.Fault.POWER_CUT;
import static dev.starling.core.absence.primary.protocol.Model.Fault.RENAME;
import static dev.starling.core.absence.primary.protocol.Model.Fault.REPLICATION_BREAKS;
import static dev.starling.core.absence.primary.protocol.Model.Fault.SERVICE_REMOVED;
import static dev.starling.core.absence.primary.protocol.Model.Fault.SPLIT;
import static dev.starling.core.absence.primary.protocol.Model.Fault.STOP;
import static dev.starling.core.absence.primary.protocol.Model.Fault.WITNESS_DIES;
import static dev.starling.core.absence.primary.protocol.Model.Option.FENCE;
import static dev.starling.core.absence.primary.protocol.Model.Option.NEW_SERVICE;
import static dev.starling.core.absence.primary.protocol.Model.Option.PREFER;
import static dev.starling.core.absence.primary.protocol.Model.Option.SHARED_DISK;
import static dev.starling.core.absence.primary.protocol.Model.Option.SPARE;
import static dev.starling.core.absence.primary.protocol.Model.Option.SYNCHRONOUS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.absence.primary.protocol.Model.Rule;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Drives the real {@link PrimaryMachine} through every order of a few faults. Each history must
 * have one writer and no way back, and must end with a primary once everything is repaired.
 */
@Tag("exhaustive")
class PrimaryCheckerTest {
  private static final Model PAIR = Model.of(2, 2);
  private static final Model ONE_FAULT = Model.of(2, 1);
  private static final Model NEW = ONE_FAULT.with(NEW_SERVICE);
  private static final Model COMMANDS =
      PAIR.only(
          APPLICATION_HANGS, DRAIN, COMMAND_FAILS_EARLY, COMMAND_FAILS_MIDWAY, COMMAND_FAILS_LATE);

  static Stream<Arguments> clusters() {
    return Stream.of(
        Arguments.of("a pair, any fault", ONE_FAULT),
        Arguments.of("with a fence", ONE_FAULT.with(FENCE)),
        Arguments.of("with onStandbyChange", ONE_FAULT.with(SYNCHRONOUS)),
        Arguments.of("with both", ONE_FAULT.with(SYNCHRONOUS, FENCE)),
        Arguments.of("without a standby check", ONE_FAULT.withoutStandbyCheck()),
        Arguments.of("on a shared disk", ONE_FAULT.withoutStandbyCheck().with(SHARED_DISK)),
        Arguments.of("a new service", NEW.only(REPLICATION_BREAKS, POWER_CUT, COMMAND_FAILS_EARLY)),
        Arguments.of(
            "a new service without prefer", Model.of(2, 0).with(NEW_SERVICE).without(PREFER)),
        Arguments.of("failing commands", COMMANDS),
        Arguments.of(
            "a failed demotion and a fence",
            PAIR.only(APPLICATION_HANGS, COMMAND_FAILS_EARLY).with(FENCE)),
        Arguments.of("a drained standby with a fence", PAIR.only(SPLIT, DRAIN).with(FENCE)),
        Arguments.of(
            "the same without a standby check",
            PAIR.only(SPLIT, DRAIN).with(FENCE).withoutStandbyCheck()),
        Arguments.of("power cuts and splits", PAIR.only(POWER_CUT, HANG, SPLIT, WITNESS_DIES)),
        Arguments.of("empty and old disks", PAIR.only(EMPTY_DISK, OLD_DISK, DRAIN, FIREWALL)),
        Arguments.of("edits", PAIR.only(PEER_REMOVED, SERVICE_REMOVED, DEAD_PORT)),
        Arguments.of("a removed peer and a boot", PAIR.only(PEER_REMOVED, POWER_CUT)),
        Arguments.of("a new or renamed host", Model.of(3, 1).only(PEER_ADDED, RENAME).with(SPARE)),
        Arguments.of("a pair and a voter", Model.of(3, 1).withVoter().except(STOP)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("clusters")
  void noHistoryBreaksAnInvariant(String name, Model model) {
    Checker.Result result = Checker.check(model);

    System.out.println(name + ": " + result.states() + " states");
    assertThat(result.violation()).as("%s", result).isEmpty();
  }

  static Stream<Arguments> largerModels() {
    return Stream.of(
        Arguments.of("failing commands and a fence", COMMANDS.with(FENCE)),
        Arguments.of("a fence", PAIR.only(POWER_CUT, HANG, SPLIT, DRAIN).with(FENCE)),
        Arguments.of(
            "onStandbyChange",
            PAIR.only(POWER_CUT, DEAD_PORT, APPLICATION_DIES, REPLICATION_BREAKS)
                .with(SYNCHRONOUS)),
        Arguments.of("both", PAIR.only(POWER_CUT, DEAD_PORT).with(SYNCHRONOUS, FENCE)),
        Arguments.of(
            "no standby check", PAIR.only(POWER_CUT, APPLICATION_DIES).withoutStandbyCheck()),
        Arguments.of("a renamed host", Model.of(3, 2).only(RENAME, POWER_CUT).with(SPARE)),
        Arguments.of("a pair and a voter, any fault", Model.of(3, 1).withVoter()),
        Arguments.of("three hosts, any fault", Model.of(3, 1)));
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}")
  @MethodSource("largerModels")
  void norDoesAHistoryOfALargerModel(String name, Model model) {
    noHistoryBreaksAnInvariant(name, model);
  }

  /** The faults that are left out cannot strike a pair at rest. */
  @Tag("long")
  @ParameterizedTest(name = "{0}")
  @EnumSource(
      mode = EnumSource.Mode.MATCH_NONE,
      names = "COMMAND_.*|SPLIT_WITH_ROUTER|OLD_DISK|PEER_ADDED|RENAME")
  void norDoAnyTwoFaultsOfAPair(Model.Fault first) {
    Checker.Result result = Checker.check(PAIR, first);
    System.out.println(first + " and any other fault: " + result.states() + " states");
    assertThat(result.violation()).as("%s", result).isEmpty();
  }

  static Stream<Arguments> rules() {
    return Stream.of(
        // A host that forgets its terms is unfit, so the first harm is that no host is promoted.
        Arguments.of(Rule.MEMORY, PAIR.only(POWER_CUT), "no single primary"),
        Arguments.of(Rule.PROOF, PAIR.only(HANG), "two writers"),
        Arguments.of(Rule.TIE, PAIR.only(SPLIT, ISOLATED_PORTS), "two writers"),
        Arguments.of(Rule.STAY, PAIR.only(POWER_CUT, WITNESS_DIES), "has no rival"),
        Arguments.of(Rule.FITNESS, PAIR.only(DRAIN, REPLICATION_BREAKS), "lacks writes"),
        Arguments.of(Rule.EVIDENCE, PAIR.only(DRAIN).withoutStandbyCheck(), "missed a promotion"),
        Arguments.of(Rule.RECORD, NEW.only(REPLICATION_BREAKS), "two writers"),
        Arguments.of(Rule.RECORD, PAIR.only(EMPTY_DISK, FIREWALL), "missed a promotion"),
        Arguments.of(
            Rule.DEMOTION, PAIR.only(APPLICATION_HANGS, COMMAND_FAILS_EARLY), "two writers"),
        Arguments.of(Rule.IP_LAST, PAIR.only(DRAIN, COMMAND_FAILS_LATE), "missed a promotion"),
        Arguments.of(Rule.ROSTER, PAIR.only(PEER_REMOVED), "two writers"),
        Arguments.of(
            Rule.ONLY_COPY,
            PAIR.only(POWER_CUT, FIREWALL).with(SYNCHRONOUS),
            "missed a promotion"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rules")
  void eachRuleIsNeeded(Rule rule, Model model, String violation) {
    Checker.Result result = Checker.check(model.without(rule));

    System.out.println("Without the rule " + rule + ": " + result);
    assertThat(result.violation()).contains(violation);
  }
}
