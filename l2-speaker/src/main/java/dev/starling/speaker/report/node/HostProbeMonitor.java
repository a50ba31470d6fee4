package dev.starling.speaker.report.node;

import dev.starling.membership.HostProbeStatus;
import dev.starling.membership.Problem;
import dev.starling.membership.ProblemCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names what keeps the host probe from working, and logs its suspicions. The {@link ProblemMonitor}
 * calls it, so that no failover waits for a log line.
 */
public final class HostProbeMonitor implements Supplier<List<Problem>> {
  /** A member with the setting says so within milliseconds, unless it is starved. */
  static final long PATIENCE_NANOS = 10_000_000_000L;

  private final Supplier<HostProbeStatus<String>> source;
  private final Supplier<String> socketFailure;
  private final LongSupplier clock;
  private final Logger log;
  private final Map<String, Long> waitingSinceNanos = new HashMap<>();
  private long lastLogged;

  /** {@code socketFailure} returns why the socket cannot be opened, or an empty string. */
  public HostProbeMonitor(
      Supplier<HostProbeStatus<String>> source,
      Supplier<String> socketFailure,
      LongSupplier clock) {
    this(source, socketFailure, clock, LoggerFactory.getLogger("dev.starling.speaker"));
  }

  HostProbeMonitor(
      Supplier<HostProbeStatus<String>> source,
      Supplier<String> socketFailure,
      LongSupplier clock,
      Logger log) {
    this.source = source;
    this.socketFailure = socketFailure;
    this.clock = clock;
    this.log = log;
  }

  @Override
  public List<Problem> get() {
    HostProbeStatus<String> status = source.get();
    status.verdicts().forEach(this::logIfNew);
    List<Problem> problems = new ArrayList<>();
    String failure = socketFailure.get();
    if (!failure.isEmpty()) {
      problems.add(noSocket(failure));
    } else {
      new TreeMap<>(status.hosts())
          .forEach(
              (node, kernel) -> {
                if (kernel == HostProbeStatus.Kernel.UNANSWERED) {
                  problems.add(unanswered(node));
                }
              });
    }
    long now = clock.getAsLong();
    waitingSinceNanos.keySet().retainAll(status.waitingFor());
    for (String node : status.waitingFor().stream().sorted().toList()) {
      if (now - waitingSinceNanos.computeIfAbsent(node, _ -> now) >= PATIENCE_NANOS) {
        problems.add(waiting(node));
      }
    }
    return problems;
  }

  private void logIfNew(HostProbeStatus.Verdict<String> verdict) {
    if (verdict.number() > lastLogged) {
      lastLogged = verdict.number();
      log.atWarn()
          .addKeyValue("event", "host-silent")
          .addKeyValue("nanos", verdict.nanos())
          .addKeyValue("node", verdict.member())
          .log(
              "{} was suspected before the timeout: most of its observers found its host silent",
              verdict.member());
    }
  }

  private static Problem noSocket(String failure) {
    return ProblemCode.HOST_PROBE_SOCKET.of(
        "This speaker sends no host probes, because it cannot open a raw ICMP socket: "
            + failure
            + ".",
        "Give it CAP_NET_RAW, and check that `bind` is an address of this host. It tries again"
            + " every second.");
  }

  private static Problem unanswered(String node) {
    return ProblemCode.HOST_PROBE_UNANSWERED.about(
        node,
        "The kernel of "
            + node
            + " does not answer every echo request within 10 ms, so this speaker waits for the"
            + " timeout if that host fails.",
        "Allow ICMP echo between the speakers' addresses, without a rate limit, and check the"
            + " path for loss.");
  }

  private static Problem waiting(String node) {
    return ProblemCode.HOST_PROBE_WAITING.about(
        node,
        "The host probe is not in use, because " + node + " does not have it switched on.",
        "Set `detection.hostProbe: true` on " + node + " and restart its speaker.");
  }
}
