package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.bgp.router.Client;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.Application;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;

/** Tests on a {@link BgpLab}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
abstract class BgpCase {
  static final List<String> ALL = List.of("n1", "n2", "n3");
  static final List<String> OTHERS = List.of("n2", "n3");

  /** Several times what a withdrawal takes, and less than any hold timer can explain. */
  static final double PROMPT_MILLIS = 4_000;

  BgpLab lab;
  StarlingSpeakers speakers;

  @AfterAll
  void closeLab() {
    if (lab != null) {
      lab.close();
    }
  }

  /** Replaces the lab. Neither the router's daemon nor a speaker runs yet. */
  void build(int nodes, BiFunction<Namespace, Path, Router> router, List<String> ips) {
    Path home = Needs.routers();
    closeLab();
    lab = new BgpLab(home, nodes, router, ips);
  }

  void start(String settings) {
    speakers = new StarlingSpeakers(lab);
    speakers.configure(settings);
    speakers.startAll();
    speakers.awaitGroup(lab.nodes());
  }

  List<FaultRun.Outcome> run(BgpFault fault, List<String> ips) {
    List<FaultRun.Outcome> outcomes = new FaultRun(lab, speakers, ips, 20).run(fault, "n1");
    outcomes.forEach(outcome -> System.out.println(fault.word() + ": " + outcome));
    return outcomes;
  }

  /** Causes a fault of n1 that must be withdrawn without the loss of a datagram. */
  void assertLossless(BgpFault fault, List<String> ips) {
    assertThat(run(fault, ips))
        .allSatisfy(
            outcome -> {
              assertThat(outcome.removedMillis()).isLessThan(PROMPT_MILLIS);
              assertThat(outcome.traffic().sent()).isGreaterThan(FaultRun.FLOWS);
              assertThat(outcome.traffic().lost()).as("%s", outcome).isZero();
            });
  }

  /** Cuts the power of n1, which must cost its flows a short gap. */
  void assertShortGap(List<String> ips) {
    assertThat(run(BgpFault.POWER, ips))
        .allSatisfy(
            outcome -> {
              assertThat(outcome.removedMillis()).isLessThan(PROMPT_MILLIS);
              assertThat(outcome.traffic().gapMillis())
                  .as("%s", outcome)
                  .isPositive()
                  .isLessThan(PROMPT_MILLIS);
            });
  }

  void assertServed(List<String> ips, List<String> nodes) {
    lab.awaitRoutes(ips, nodes);
    ips.forEach(ip -> assertServed(lab.client(), ip, nodes));
  }

  static void assertServed(Client client, String ip, List<String> nodes) {
    assertThat(client.requests(ip, Application.PORT, 20 * nodes.size()))
        .as(ip)
        .containsOnlyKeys(nodes);
  }

  void await(String what, BooleanSupplier reached) {
    // Each look may start a program, so the looks are further apart than usual.
    BooleanSupplier slowly =
        () -> {
          Patience.pause(50);
          return reached.getAsBoolean();
        };
    Patience.await(what, BgpLab.LIMIT, slowly, () -> "see the logs in target/chaos");
  }
}
