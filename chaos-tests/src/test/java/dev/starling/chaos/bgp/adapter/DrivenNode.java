package dev.starling.chaos.bgp.adapter;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.frr.daemon.GuardOptions;
import dev.starling.frr.daemon.GuardedDaemons;
import dev.starling.frr.driver.FrrDriver;
import dev.starling.frr.driver.KernelTopology;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Routing;
import dev.starling.frr.state.FrrState;
import dev.starling.frr.vty.Vty;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The driver, the guard and FRR's daemons in a namespace, without a speaker. */
final class DrivenNode implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(20);

  private record Report(Routing routing, FrrState state, Set<String> working) {}

  private final Namespace namespace;
  private final Path sockets;
  private final GuardedDaemons daemons;
  private final FrrDriver driver;
  private volatile Routing desired = Routing.NONE;
  private volatile Report report = new Report(Routing.NONE, FrrState.NONE, Set.of());

  DrivenNode(Namespace namespace, Path programs, Path sockets) throws IOException {
    this.namespace = namespace;
    this.sockets = sockets;
    var options = new GuardOptions(programs, sockets, false, Duration.ofSeconds(5));
    daemons = namespace.call(() -> GuardedDaemons.start(options, () -> true));
    driver =
        new FrrDriver(
            daemons,
            new KernelTopology(),
            () -> desired,
            (routing, state, working) -> report = new Report(routing, state, working));
    namespace.start("frr", this::run);
  }

  private void run() {
    try {
      driver.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  FrrState state() {
    return report.state();
  }

  /** Sets the desired state, and waits until FRR has it. */
  void converge(Routing routing) {
    set(routing);
    awaitReport("convergence", seen -> seen.routing.equals(routing) && seen.state.converged());
  }

  void set(Routing routing) {
    desired = routing;
    driver.wake();
  }

  void awaitWorking(Set<String> names) {
    awaitReport("the sessions " + names, seen -> seen.working.equals(names));
  }

  void awaitBfdUp(Set<String> peers) {
    await(
        "BFD with " + peers,
        () -> peers.stream().map(state().bfd()::get).allMatch(bfd -> bfd != null && bfd.isUp()));
  }

  void await(String what, BooleanSupplier reached) {
    Patience.await(what, LIMIT, reached, () -> report.working + " " + report.state);
  }

  private void awaitReport(String what, Predicate<Report> reached) {
    await(what, () -> reached.test(report));
  }

  boolean runs(Daemon daemon) {
    return Files.exists(sockets.resolve(daemon.word() + ".vty"));
  }

  void kill(Daemon daemon) throws IOException {
    String pid = Files.readString(sockets.resolve(daemon.word() + ".pid")).strip();
    Posix.signal(Long.parseLong(pid), Posix.SIGKILL);
  }

  /** Returns bgpd's table of IPv4 prefixes. */
  String acceptedPrefixes() {
    return ask(Daemon.BGPD, "show bgp ipv4 unicast");
  }

  String ask(Daemon daemon, String command) {
    try (Vty vty = Vty.connect(daemons.socket(daemon), LIMIT)) {
      return vty.send(List.of("enable", command)).getLast().text();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the kernel's routes of both families that bgpd has installed. */
  String installedRoutes() {
    return routes("-4") + routes("-6");
  }

  private String routes(String family) {
    return Command.run(namespace.command(List.of("ip", family, "route", "show", "proto", "bgp")));
  }

  @Override
  public void close() {
    driver.stop();
    daemons.close();
  }
}
