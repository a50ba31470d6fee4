package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.RaisedPriority;
import dev.starling.chaos.bgp.router.Client;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.Application;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;

/** Tests on a {@link BgpLab}. The logs of a failed one stay in {@code target/chaos/}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith({RaisedPriority.class, BgpCase.KeepLogs.class})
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
                  .isLessThan(outcome.removedMillis() + 500);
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

  static final class KeepLogs
      implements AfterTestExecutionCallback, LifecycleMethodExecutionExceptionHandler {
    @Override
    public void afterTestExecution(ExtensionContext context) throws IOException {
      if (context.getExecutionException().isPresent()) {
        keep(context, context.getRequiredTestMethod().getName());
      }
    }

    @Override
    public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
        throws Throwable {
      keep(context, "start");
      throw failure;
    }

    private static void keep(ExtensionContext context, String name) throws IOException {
      BgpLab lab = ((BgpCase) context.getRequiredTestInstance()).lab;
      if (lab == null || !Files.isDirectory(lab.folder())) {
        return;
      }
      Path kept = Path.of("target/chaos", context.getRequiredTestClass().getSimpleName(), name);
      Files.createDirectories(kept);
      try (Stream<Path> machines = Files.list(lab.folder())) {
        for (Path machine : machines.filter(each -> Files.exists(each.resolve("log"))).toList()) {
          Path copy = kept.resolve(machine.getFileName() + ".log");
          Files.copy(machine.resolve("log"), copy, StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }
}
