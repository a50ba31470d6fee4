package dev.starling.cli.kubectl;

import dev.starling.cli.Failure;
import dev.starling.cli.child.Child;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A local port that leads to a speaker. When that speaker stops answering, the same port moves to
 * another one, so an open page or {@code status --watch} outlives the failure that it is to show.
 */
final class Tunnel implements AutoCloseable {
  private static final Duration PROBE_PERIOD = Duration.ofSeconds(2);
  private static final int PROBES = 2;
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  private final SpeakerSearch search;
  private final Consumer<String> warning;
  private final int port;
  private final Thread keeper;
  private volatile PortForward forward;

  private Tunnel(SpeakerSearch search, Consumer<String> warning, PortForward forward) {
    this.search = search;
    this.warning = warning;
    this.forward = forward;
    port = forward.port();
    keeper = Thread.ofPlatform().daemon().name("tunnel").unstarted(this::keep);
  }

  /** With {@code port} 0, any free port is taken. */
  static Tunnel open(SpeakerSearch search, int port, Consumer<String> warning) {
    Tunnel tunnel =
        new Tunnel(search, warning, connect(search.kubectl(), search.candidates(), port, warning));
    tunnel.keeper.start();
    return tunnel;
  }

  /** Returns the local end as HOST:PORT. */
  String address() {
    return "127.0.0.1:" + port;
  }

  /** Returns the node at the far end. */
  String node() {
    return forward.pod().node();
  }

  /** Waits until the JVM shuts down or this thread is interrupted. */
  void hold() {
    try {
      keeper.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    keeper.interrupt();
    // Ends a probe in progress. The keeper may yet open another forward, which is closed below.
    forward.close();
    try {
      keeper.join(CLOSE_LIMIT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    forward.close();
  }

  private static PortForward connect(
      Kubectl kubectl, List<DaemonSetPod> pods, int port, Consumer<String> warning) {
    PortForward found = SpeakerRace.first(pods, pod -> new PortForward(kubectl, pod, 0), warning);
    if (port == 0) {
      return found;
    }
    // Overlapping attempts cannot share a port, so the winner starts again.
    found.close();
    PortForward fixed = new PortForward(kubectl, found.pod(), port);
    try {
      fixed.awaitAnswer();
      return fixed;
    } catch (RuntimeException e) {
      fixed.close();
      throw e;
    }
  }

  private void keep() {
    String reported = "";
    while (isWanted()) {
      try {
        if (forward.awaitEnd(PROBE_PERIOD) || isSilent()) {
          // Ctrl-C reaches kubectl and the JVM together; that is no reason to reconnect.
          Thread.sleep(reported.isEmpty() ? PROBE_PERIOD.dividedBy(10) : PROBE_PERIOD);
          reconnect();
          reported = "";
        }
      } catch (Failure | Kubectl.Forbidden e) {
        String problem = "lost the speaker on " + node() + ", and retrying: " + e.getMessage();
        if (isWanted() && !problem.equals(reported)) {
          warning.accept(problem);
        }
        reported = problem;
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  private boolean isSilent() {
    return IntStream.range(0, PROBES).noneMatch(_ -> forward.answers());
  }

  private void reconnect() {
    String lost = node();
    forward.close();
    List<DaemonSetPod> lostLast =
        search.candidates().stream()
            .sorted(Comparator.comparing(pod -> pod.node().equals(lost)))
            .toList();
    forward = connect(search.kubectl(), lostLast, port, _ -> {});
    warning.accept("lost the speaker on " + lost + "; now connected to the one on " + node());
  }

  private static boolean isWanted() {
    return !Thread.currentThread().isInterrupted() && !Child.isShuttingDown();
  }
}
