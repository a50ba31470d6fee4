package dev.starling.speaker.app;

import dev.starling.arpndp.link.Interfaces;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.host.DefaultAddresses;
import dev.starling.settings.host.SettingsFiles;
import dev.starling.speaker.apps.hooks.OwedReleases;
import dev.starling.speaker.apps.primary.Abdication;
import dev.starling.speaker.serve.control.Control;
import dev.starling.speaker.serve.log.Logging;
import dev.starling.speaker.source.file.FileSource;
import dev.starling.speaker.source.file.SettingsBackup;
import dev.starling.speaker.source.kubernetes.KubernetesPlanSource;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Reads a speaker's files, and releases what the previous speaker served if the start fails. */
final class Startup {
  static final int EXIT_FAILED = 1;
  private static final int EXIT_BAD_FILE = 2;
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** A start with good files gets this long to join, however short the grace is. */
  private static final Duration JOIN_TIME = Duration.ofSeconds(10);

  final OwedReleases owed;
  private final long beganNanos = System.nanoTime();
  private final Path settingsFile;
  private final @Nullable SettingsBackup backup;

  /** The source has settings in force unless there are faults. */
  record Attempt(FileSource source, List<String> faults, int exitCode) {}

  Startup(Path settingsFile, Map<String, String> environment) {
    this.settingsFile = settingsFile;
    String podUid = environment.get("STARLING_POD_UID");
    String state = environment.getOrDefault(Control.STATE_VARIABLE, "");
    if (podUid != null || state.isEmpty()) {
      backup = podUid == null ? null : SettingsBackup.ofPod(Path.of("/var/cache/starling"), podUid);
      owed = OwedReleases.none();
    } else {
      backup = SettingsBackup.ofHost(Path.of(state), settingsFile);
      var primaries = new Abdication(Path.of(state), Control.BOOT_ID);
      owed =
          OwedReleases.open(Path.of(state), settingsFile, Control.BOOT_ID, primaries, beganNanos);
    }
  }

  /**
   * Reads the files and prints their faults. While the host still serves, it tries again instead of
   * giving up: a supervisor that is stopped between two failed starts would release nothing.
   */
  Attempt readFiles(CountDownLatch toEnd) throws InterruptedException {
    // Earlier starts may have crashed until the time was up.
    owed.releaseDue(beganNanos - 1);
    Attempt attempt = attempt();
    attempt.faults.forEach(Logging::printFault);
    while (!attempt.faults.isEmpty()
        && owed.isAbandoned()
        && !toEnd.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
      owed.releaseDue(System.nanoTime());
      attempt = attempt();
    }
    if (attempt.faults.isEmpty() && owed.isAbandoned()) {
      Thread.ofPlatform().daemon().name("owed-releases").start(this::watchJoin);
    }
    return attempt;
  }

  private void watchJoin() {
    while (owed.isAbandoned()) {
      LockSupport.parkNanos(INTERVAL.toNanos());
      if (System.nanoTime() - beganNanos > JOIN_TIME.toNanos()) {
        owed.releaseDueDuringStart(System.nanoTime());
      }
    }
  }

  private Attempt attempt() {
    var source = new FileSource(settingsFile, SettingsFiles.surroundings(), InstantSource.system());
    source.completeBy(settings -> DefaultAddresses.onThisHost(settings, /* isSpeaker= */ true));
    source.limitBy(DefaultAddresses::beyondLimit);
    if (backup != null) {
      source.backUpTo(backup);
    }
    if (source.poll(true)
        instanceof FileSource.Outcome.Refused(var faults, boolean unreadable, _)) {
      return new Attempt(
          source,
          faults.stream().map(it -> it.reveal()).toList(),
          unreadable ? EXIT_FAILED : EXIT_BAD_FILE);
    }
    KubernetesSection kubernetes = source.inForce().kubernetes();
    if (kubernetes != null && !KubernetesPlanSource.hasApiServer(kubernetes)) {
      String fault =
          "kubernetes: not running in a Pod (KUBERNETES_SERVICE_HOST is not set); give"
              + " kubernetes.kubeconfig";
      return new Attempt(source, List.of(fault), EXIT_BAD_FILE);
    }
    return new Attempt(
        source, Interfaces.fault(source.inForce().bind()).stream().toList(), EXIT_FAILED);
  }
}
