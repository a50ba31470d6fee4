package dev.starling.membership;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The state of the host probe on one speaker.
 *
 * @param <M> the type that identifies a member
 * @param waitingFor the members that are not known to have the setting
 * @param hosts what is known about the kernel of each observed member
 * @param verdicts the last suspicions that the probe has caused, oldest first
 */
public record HostProbeStatus<M>(
    State state,
    List<M> waitingFor,
    Map<M, Kernel> hosts,
    List<Verdict<M>> verdicts,
    Counts counts) {
  /** Copies the collections. */
  public HostProbeStatus {
    waitingFor = List.copyOf(waitingFor);
    hosts = Map.copyOf(hosts);
    verdicts = List.copyOf(verdicts);
  }

  /** Returns the status of a speaker without the setting. */
  public static <M> HostProbeStatus<M> off() {
    return new HostProbeStatus<>(State.OFF, List.of(), Map.of(), List.of(), new Counts(0, 0, 0, 0));
  }

  /** Returns this status with each member replaced by its name. Equal names become one entry. */
  public <N> HostProbeStatus<N> named(Function<M, N> name) {
    return new HostProbeStatus<>(
        state,
        waitingFor.stream().map(name).distinct().toList(),
        hosts.entrySet().stream()
            .collect(
                Collectors.toMap(
                    host -> name.apply(host.getKey()), Map.Entry::getValue, (one, _) -> one)),
        verdicts.stream()
            .map(each -> new Verdict<>(each.number(), name.apply(each.member()), each.nanos()))
            .toList(),
        counts);
  }

  /**
   * A suspicion: at {@code nanos}, most observers of {@code member} had found its kernel silent.
   * {@code number} counts these suspicions from 1.
   */
  public record Verdict<M>(long number, M member, long nanos) {}

  /** Whether a silent kernel can cause an eviction. */
  public enum State {
    /** This speaker does not have the setting. */
    OFF("off"),
    /** A member of the view does not have the setting. */
    WAITING("waiting"),
    /** This speaker observes fewer than two members, so it has no reference host. */
    TOO_FEW_PEERS("too-few-peers"),
    ACTIVE("active");

    private final String word;

    State(String word) {
      this.word = word;
    }

    /** Returns the name in the status and the metrics. */
    public String word() {
      return word;
    }
  }

  /** Whether a kernel replies to probes. Its silence counts only if it is known to reply. */
  public enum Kernel {
    TESTING("testing"),
    ANSWERS("answers"),
    /** The kernel has missed a probe in each of several tests in a row. */
    UNANSWERED("unanswered");

    private final String word;

    Kernel(String word) {
      this.word = word;
    }

    /** Returns the name in the status and the metrics. */
    public String word() {
      return word;
    }
  }

  /**
   * Totals since the start.
   *
   * @param probes probes that the local kernel has accepted for sending
   * @param checks how often a kernel was probed because a heartbeat was late, or at another
   *     observer's request
   * @param reports checks in which this speaker found a kernel silent
   * @param suspicions members suspected because most of their observers found their kernel silent
   */
  public record Counts(long probes, long checks, long reports, long suspicions) {}
}
