package dev.starling.speaker.announce.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.Effect;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.daemon.Daemons;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Export;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.model.Timers;
import dev.starling.frr.state.FrrState;
import dev.starling.sim.Neighbors;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("timed")
class BgpWorkerTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.1");
  private static final Effect.SetRoutes REQUEST =
      new Effect.SetRoutes(
          new Routing(
              new Router(
                  65_001, IP, 0, List.of(Neighbors.plain("r", IP, 65_000, 65_001)), List.of()),
              new TreeMap<>(Map.of(new Subnet(IP, 32), Set.of(Export.PLAIN))),
              0,
              true),
          BgpStatus.NONE);

  @TempDir Path folder;
  private final List<Object> calls = new CopyOnWriteArrayList<>();
  private final BgpWorker worker = new BgpWorker(Absent::new, calls::add, calls::add);

  @Test
  void aSpeakerWithoutBgpStartsNothing() throws InterruptedException {
    worker.listen(calls::add);
    worker.beginStop(Duration.ofSeconds(3));
    worker.apply(REQUEST);
    worker.awaitStop();
    assertThat(calls).isEmpty();
    assertThat(worker.report()).isSameAs(BgpReport.NONE);
  }

  @Test
  void theListenerHearsWhyFrrDoesNotRun() throws InterruptedException {
    List<BgpReport> reports = new CopyOnWriteArrayList<>();
    worker.listen(reports::add);
    worker.apply(REQUEST);
    assertThat(worker.report().frr().converged()).isFalse();
    await().until(() -> !reports.isEmpty());
    assertThat(reports.getFirst().frr().daemons().getFirst().error()).isEqualTo("not installed");
    worker.beginStop(Duration.ofSeconds(3));
    worker.awaitStop();
    assertThat(worker.report().routing()).isEqualTo(REQUEST.routing().withdrawn());
    assertThat(calls).containsExactly("start", Set.of(Daemon.BGPD), "close");
  }

  @Test
  void aHungBgpdDoesNotHoldUpTheEnd() throws IOException, InterruptedException {
    try (ServerSocketChannel hung = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      hung.bind(UnixDomainSocketAddress.of(folder.resolve("bgpd")));
      worker.apply(REQUEST);
      try (var _ = hung.accept()) {
        long began = System.nanoTime();
        worker.beginStop(Duration.ofSeconds(3));
        worker.awaitStop();
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(2));
        assertThat(calls).contains("close");
      }
    }
  }

  @Test
  void aRouterWithGracefulRestartHoldsTheRoutesUntilANewSessionOrItsTimer() {
    var peer =
        new Neighbor(
            "r",
            new PeerAddress.Ip(IP),
            Neighbor.PORT,
            RemoteAs.Dynamic.EXTERNAL,
            65_001,
            null,
            Timers.DEFAULT,
            null,
            false,
            true,
            false,
            null);
    var router = new Router(65_001, IP, 0, List.of(peer), List.of());
    var empty =
        Map.of(
            IP.text(),
            new FrrState.SessionState("Established", 0, 0, 0, 0, "", Map.of(), Map.of()));
    var stale = new StaleRoutes();
    assertThat(stale.routersWithRoutes(router, Map.of(), 0)).isEmpty();
    assertThat(stale.routersWithRoutes(router, empty, 0)).isEmpty();
    List<String> routers = stale.routersWithRoutes(router, Map.of(), 1);
    assertThat(BgpWorker.unfinished(routers, 0))
        .contains("192.0.2.1, which may keep them for 120 s");
    assertThat(BgpWorker.unfinished(routers, 30))
        .contains("192.0.2.1, which may keep them for 30 s");
    assertThat(stale.routersWithRoutes(REQUEST.routing().router(), Map.of(), 1)).isEmpty();
    assertThat(stale.routersWithRoutes(router, Map.of(), StaleRoutes.RESTART_TIME.toNanos() + 1))
        .isEmpty();
  }

  private final class Absent implements Daemons {
    Absent() {
      calls.add("start");
    }

    @Override
    public void require(Set<Daemon> daemons, int listenPort) {
      calls.add(daemons);
    }

    @Override
    public Path socket(Daemon daemon) {
      return folder.resolve(daemon.word());
    }

    @Override
    public String obstacle(Daemon daemon) {
      return "not installed";
    }

    @Override
    public void close() {
      calls.add("close");
    }
  }
}
