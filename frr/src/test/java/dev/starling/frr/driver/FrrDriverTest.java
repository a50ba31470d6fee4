package dev.starling.frr.driver;

import static dev.starling.frr.commands.Samples.A;
import static dev.starling.frr.vty.FakeDaemon.ACCEPTED;
import static dev.starling.frr.vty.FakeDaemon.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.frr.commands.Samples;
import dev.starling.frr.daemon.Daemons;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Export;
import dev.starling.frr.model.Routing;
import dev.starling.frr.state.FrrState;
import dev.starling.frr.vty.FakeDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The driver against a bgpd that misbehaves. {@code FrrAdapterIT} has the real one. */
@Tag("timed")
class FrrDriverTest {
  private static final Set<Export> PLAIN = Set.of(Export.PLAIN);
  private static final Routing ONE = Samples.routing(Map.of(1, PLAIN), 0, A);
  private static final String NETWORK = "network 198.18.0.1/32 route-map CLASS-1";

  @TempDir Path folder;
  private final List<FakeDaemon> runs = new CopyOnWriteArrayList<>();
  private FrrDriver driver;
  private FutureTask<Boolean> running;
  private volatile Function<String, @Nullable String> quirk = _ -> null;
  private volatile @Nullable String obstacle;
  private volatile Routing desired = Routing.NONE;
  private volatile FrrState state = FrrState.NONE;
  private volatile Set<String> working = Set.of();
  private volatile boolean alive;

  @BeforeEach
  void start() throws IOException {
    FrrDriver.Listener listener =
        (routing, reported, names) -> {
          state = routing.equals(desired) ? reported : reported.behind();
          working = names;
        };
    driver =
        new FrrDriver(
            new Guard(), new KernelTopology(), () -> desired, listener, Duration.ofSeconds(1));
    running =
        new FutureTask<>(
            () -> {
              driver.run();
              return true;
            });
    Thread.ofPlatform().daemon().start(running);
  }

  @AfterEach
  void stop() throws ExecutionException, IOException, InterruptedException {
    driver.stop();
    running.get();
    for (FakeDaemon run : runs) {
      run.close();
    }
  }

  @Test
  void aRestartedDaemonGetsEverythingAgain() throws IOException {
    set(ONE);
    until(() -> working.equals(Set.of("a")));
    runs.getLast().close();
    until(() -> working.isEmpty() && state.sessions().isEmpty() && !state.converged());
    launch();
    until(() -> state.converged() && working.equals(Set.of("a")));
    assertThat(runs.getLast().commands).contains(NETWORK);
    assertThat(state.daemons())
        .containsOnly(new FrrState.DaemonState(Daemon.BGPD, true, "10.3", "", 1));
  }

  @Test
  void aDaemonThatHangsIsReplaced() {
    quirk = command -> runs.size() == 1 && command.equals(NETWORK) ? "" : null;
    set(ONE);
    until(() -> runs.size() == 2 && state.converged());
    assertThat(runs.getLast().commands).contains(NETWORK);
    assertThat(state.errors()).isOne();
  }

  @Test
  void aDaemonWithAConfigurationIsReplacedAndGetsNoCommand() {
    quirk =
        command ->
            runs.size() == 1 && command.equals("show running-config")
                ? "!\nrouter bgp 1\n" + ACCEPTED
                : null;
    set(ONE);
    until(() -> runs.size() == 2 && state.converged());
    assertThat(runs.getFirst().commands).doesNotContain("configure terminal");
  }

  @Test
  void aRefusedPeerIsRemovedReportedAndRetriedWhileTheOthersWork() {
    quirk = command -> command.contains("password") ? "% Unknown: " + command + REFUSED : null;
    set(Samples.routing(Map.of(1, PLAIN), 0, Samples.neighbor("10.0.0.7", false, false, null), A));
    until(
        () ->
            !state.refused().isEmpty()
                && runs.getLast().commands.contains("no neighbor 10.0.0.1 shutdown"));
    assertThat(state.converged()).isFalse();
    assertThat(state.toString()).contains("10.0.0.7 password").doesNotContain(Samples.SECRET);
    assertThat(runs.getLast().commands)
        .contains(NETWORK, "no neighbor 10.0.0.7")
        .doesNotContain("no neighbor 10.0.0.7 shutdown");
    quirk = _ -> null;
    until(() -> state.converged());
    assertThat(runs)
        .singleElement()
        .matches(run -> run.commands.contains("no neighbor 10.0.0.7 shutdown"));
  }

  @Test
  void aWithdrawalOvertakesBulkWork() {
    set(ONE);
    until(() -> state.converged());
    Map<Integer, Set<Export>> routes = new HashMap<>();
    for (int i = 2; i < 1_000; i++) {
      routes.put(i, PLAIN);
    }
    Routing without = Samples.routing(routes, 0, A);
    quirk =
        command -> {
          if (command.startsWith("network 198.18.0.2/")) {
            set(without);
          }
          return null;
        };
    routes.put(1, PLAIN);
    set(Samples.routing(routes, 0, A));
    until(() -> desired.equals(without) && state.converged());
    assertThat(runs.getLast().commands)
        .containsSubsequence("no network 198.18.0.1/32", "network 198.18.1.0/32 route-map CLASS-1");
  }

  @Test
  void aDaemonEndsOnlyAfterItsSessionsAreClosed() {
    set(ONE);
    until(() -> state.converged());
    set(Routing.NONE);
    until(() -> !alive && state.equals(FrrState.NONE));
    assertThat(runs.getLast().commands).contains("no neighbor 10.0.0.1");
  }

  @Test
  void theGuardsObstacleIsReported() {
    obstacle = "install frr";
    set(ONE);
    until(() -> state.daemons().stream().anyMatch(each -> each.error().equals("install frr")));
    assertThat(state.converged()).isFalse();
  }

  private void set(Routing routing) {
    desired = routing;
    state = state.behind();
    driver.wake();
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(5)).until(condition);
  }

  private void launch() throws IOException {
    runs.add(new FakeDaemon(folder.resolve("bgpd"), this::reply));
  }

  private String reply(String command) {
    String odd = quirk.apply(command);
    if (odd != null) {
      return odd;
    }
    return switch (command) {
      case "show version" -> "FRRouting 10.3 (node)" + ACCEPTED;
      case "show bgp neighbors json" -> "{\"10.0.0.1\":{\"bgpState\":\"Established\"}}" + ACCEPTED;
      default -> ACCEPTED;
    };
  }

  private final class Guard implements Daemons {
    @Override
    public void require(Set<Daemon> daemons, int listenPort) {
      try {
        if (alive) {
          runs.getLast().close();
        }
        alive = daemons.contains(Daemon.BGPD) && obstacle == null;
        if (alive) {
          launch();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public Path socket(Daemon daemon) {
      return folder.resolve(daemon.word());
    }

    @Override
    public @Nullable String obstacle(Daemon daemon) {
      return obstacle;
    }

    @Override
    public void close() {}
  }
}
