package dev.starling.speaker.jvm;

import dev.starling.arpndp.pcap.PcapLink;
import dev.starling.membership.MembershipStatus;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.loop.Loop;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads classes in the background: first those that the start-up needs, and after the join those of
 * the first failover.
 */
public final class WarmUps {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUps.class);
  private static final long GIVE_WAY_NANOS = 10_000_000_000L;
  private static final long BACKLOG_NANOS = 120_000_000_000L;
  private static final long CROWD_NANOS = 600_000_000_000L;
  private static final int CROWD = 8;
  private static final long LOOK_NANOS = 100_000_000;

  /** A speaker that has settled needs the CPU this much longer, to open its links and to claim. */
  private static final Duration FIRST_CLAIMS = Duration.ofMillis(250);

  private WarmUps() {}

  /** Starts loading classes on one thread, because the host may have only one spare core. */
  public static void begin() {
    start(WarmUps::load);
  }

  /**
   * Generates throwaway TLS key pairs in the background. The JDK builds its elliptic-curve tables
   * on first use, which would delay the first requests to the API server.
   */
  public static void handshake() {
    start(
        () -> {
          try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            var _ = generator.generateKeyPair();
            var _ = KeyPairGenerator.getInstance("X25519").generateKeyPair();
          } catch (GeneralSecurityException e) {
            LOG.debug("the TLS warm-up failed", e);
          }
        });
  }

  /**
   * Starts the failover warm-up on one thread, which yields to real work for the first ten seconds.
   * It yields for two minutes to a backlog, and for ten to a starved cluster of many speakers.
   *
   * @param keepsConnections whether a plan keeps connections, although the settings may not
   * @param heap takes over the thread after the warm-up
   */
  public static void failover(
      Loop loop,
      Supplier<MembershipStatus> group,
      SpeakerSettings settings,
      boolean keepsConnections,
      HeapKeeper heap) {
    boolean connections = keepsConnections || settings.keepsConnections();
    boolean early = settings.detection().shortTimers().isPresent();
    boolean checks = settings.services().stream().anyMatch(each -> !each.checks().isEmpty());
    start(
        () -> {
          try {
            long beganNanos = System.nanoTime();
            giveWay(loop::isCalm, beganNanos + GIVE_WAY_NANOS);
            Thread.sleep(FIRST_CLAIMS);
            var pace = new WarmUpPace();
            long[] stepNanos = {System.nanoTime()};
            Runnable giveWay =
                () -> {
                  LockSupport.parkNanos(pace.pauseNanos(stepNanos[0], System.nanoTime()));
                  giveWay(loop::isCalm, beganNanos + GIVE_WAY_NANOS);
                  giveWay(() -> !loop.isBehind(), beganNanos + BACKLOG_NANOS);
                  giveWayToCrowd(group, beganNanos + CROWD_NANOS);
                  stepNanos[0] = System.nanoTime();
                };
            FailoverWarmUp.runMembership(giveWay);
            var _ = FailoverWarmUp.run(new FailoverWarmUp.Features(connections, early), giveWay);
            if (checks) {
              var _ = FailoverWarmUp.runChecks(giveWay);
            }
            heap.collect();
            LOG.atInfo()
                .addKeyValue("event", "warmed-up")
                .addKeyValue("nanos", System.nanoTime())
                .log("warmed up for the first failover");
            Thread.currentThread().setName("heap-keeper");
            heap.keep();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** The pauses are long and random, because warm-ups that resume together starve a crowd again. */
  private static void giveWayToCrowd(Supplier<MembershipStatus> group, long latestNanos) {
    for (MembershipStatus now = group.get();
        now.strained() && now.peers().size() >= CROWD && System.nanoTime() - latestNanos < 0;
        now = group.get()) {
      long seconds = 1 + ThreadLocalRandom.current().nextLong(2L * now.peers().size());
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(seconds));
    }
  }

  private static void giveWay(BooleanSupplier calm, long latestNanos) {
    while (!calm.getAsBoolean() && System.nanoTime() - latestNanos < 0) {
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  private static void load() {
    // Load by name, because these classes are internal to other modules.
    load("org.bouncycastle.crypto.generators.Argon2BytesGenerator");
    load("org.bouncycastle.crypto.digests.Blake2bDigest");
    load("dev.starling.membership.jgroups.JGroupsMembership");
    // Must follow JGroupsMembership, which selects the ID lists that this class reads.
    load("org.jgroups.conf.ClassConfigurator");
    PcapLink.warmUp();
  }

  private static void load(String name) {
    try {
      Class.forName(name);
    } catch (ClassNotFoundException | LinkageError _) {
      // The first real use reports the cause. The log level is not set yet.
    }
  }

  private static void start(Runnable work) {
    Thread.ofPlatform().daemon().name("warm-up").start(work);
  }
}
