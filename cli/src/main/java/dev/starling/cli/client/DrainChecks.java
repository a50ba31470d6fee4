package dev.starling.cli.client;

import dev.starling.cli.Failure;
import dev.starling.status.cluster.DrainCheck;
import dev.starling.status.cluster.ServiceProbeCheck;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Has a node test its forwarding paths or its services, and waits for the result. */
public final class DrainChecks {
  /** A path needs four seconds to fail. */
  public static final Duration PATIENCE = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(100);
  private static final int FAILURES_MAX = 3;

  private DrainChecks() {}

  /** Returns a check that began during this call; null if the node gives none within the limit. */
  public static @Nullable DrainCheck fresh(SpeakerClient client, String node, Duration limit) {
    return fresh(
        client,
        "/api/drain-check?node=" + SpeakerClient.encoded(node),
        DrainCheck.class,
        DrainCheck::ageMillis,
        limit);
  }

  /** Has all nodes repeat their service probes, so that the next forecast follows new results. */
  public static void probeServices(SpeakerClient client) {
    var _ =
        fresh(
            client,
            "/api/probe-check",
            ServiceProbeCheck.class,
            ServiceProbeCheck::ageMillis,
            PATIENCE);
  }

  private static <T extends Record> @Nullable T fresh(
      SpeakerClient client,
      String route,
      Class<T> type,
      Function<T, @Nullable Long> ageMillis,
      Duration limit) {
    long beganNanos = System.nanoTime();
    int failures = 0;
    while (true) {
      Duration waited = Duration.ofNanos(System.nanoTime() - beganNanos);
      try {
        byte[] body = client.getIfServed(route);
        if (body == null) {
          return null;
        }
        T check = client.read(body, type);
        Long age = ageMillis.apply(check);
        if (age != null && age <= waited.toMillis()) {
          return check;
        }
      } catch (Failure | SpeakerClient.Refused _) {
        failures++;
      }
      if (failures == FAILURES_MAX || waited.compareTo(limit) >= 0) {
        return null;
      }
      pause();
    }
  }

  private static void pause() {
    try {
      Thread.sleep(POLL);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new Failure("interrupted while waiting for the test of the forwarding paths");
    }
  }
}
