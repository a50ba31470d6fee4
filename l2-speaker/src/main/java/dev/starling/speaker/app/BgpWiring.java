package dev.starling.speaker.app;

import dev.starling.frr.daemon.Daemons;
import dev.starling.frr.daemon.GuardOptions;
import dev.starling.frr.daemon.GuardedDaemons;
import dev.starling.kube.write.frrk8s.rules.FrrConfigurationName;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.bgp.FrrSettings;
import dev.starling.speaker.announce.bgp.BgpBackend;
import dev.starling.speaker.announce.bgp.BgpWorker;
import dev.starling.speaker.announce.bgp.FrrK8sWorker;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.source.kubernetes.KubernetesPlanSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Builds the BGP backend that the settings name. */
final class BgpWiring {
  /** A loop that has not turned for this long controls no route, so the guard's lease ends. */
  private static final long LOOP_STALL_NANOS = 2_000_000_000L;

  private BgpWiring() {}

  static BgpBackend backend(
      Supplier<SpeakerSettings> inForce,
      Supplier<Daemons> daemons,
      EventQueue queue,
      FatalErrorHandler fatalErrors) {
    SpeakerSettings config = inForce.get();
    String namespace = config.frr().frrK8sNamespace();
    if (namespace == null) {
      return new BgpWorker(daemons, queue::post, fatalErrors);
    }
    var target = new FrrConfigurationName(namespace, config.node());
    return new FrrK8sWorker(
        KubernetesPlanSource.access(config),
        target,
        () -> inForce.get().bgpSection().shared(),
        queue::post,
        fatalErrors);
  }

  /** Starts FRR under a guard, which ends it unless {@code inControl} stays true. */
  static Daemons startDaemons(
      FrrSettings frr, BooleanSupplier inControl, LongSupplier stallGraceNanos) {
    Path sockets = frr.sockets() == null ? null : Path.of(frr.sockets());
    Duration timeout = Objects.requireNonNullElse(frr.guardTimeout(), FrrSettings.GUARD_TIMEOUT);
    var daemons =
        GuardedDaemons.start(
            new GuardOptions(Path.of(frr.programs()), sockets, frr.external(), timeout), inControl);
    if (frr.guardTimeout() == null) {
      daemons.extendTo(() -> Duration.ofNanos(stallGraceNanos.getAsLong()));
    }
    return daemons;
  }

  static boolean controlsRoutes(Loop loop) {
    return System.nanoTime() - loop.turnNanos() < LOOP_STALL_NANOS;
  }
}
