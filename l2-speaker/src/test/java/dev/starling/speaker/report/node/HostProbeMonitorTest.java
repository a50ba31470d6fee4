package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.starling.membership.HostProbeStatus;
import dev.starling.membership.HostProbeStatus.Counts;
import dev.starling.membership.HostProbeStatus.Kernel;
import dev.starling.membership.HostProbeStatus.State;
import dev.starling.membership.HostProbeStatus.Verdict;
import dev.starling.membership.Problem;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class HostProbeMonitorTest {
  private static final Counts COUNTS = new Counts(0, 0, 0, 0);

  private final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
  private HostProbeStatus<String> status = HostProbeStatus.off();
  private String failure = "";
  private long nowNanos;
  private final HostProbeMonitor monitor =
      new HostProbeMonitor(
          () -> status,
          () -> failure,
          () -> nowNanos,
          new EventRecordingLogger(new SubstituteLogger("log", logged, false), logged));

  @Test
  void aMemberWithoutTheSettingIsAProblemAfterTenSeconds() {
    status = new HostProbeStatus<>(State.WAITING, List.of("n2"), Map.of(), List.of(), COUNTS);
    assertThat(monitor.get()).isEmpty();

    nowNanos += HostProbeMonitor.PATIENCE_NANOS;
    assertThat(monitor.get())
        .extracting(Problem::cause, Problem::peer)
        .containsExactly(tuple("host_probe_waiting", "n2"));

    status = active(Map.of(), List.of());
    assertThat(monitor.get()).isEmpty();
  }

  @Test
  void aPeerIsBlamedForItsSilenceOnlyIfTheSocketIsOpen() {
    status = active(Map.of("n2", Kernel.UNANSWERED, "n3", Kernel.TESTING), List.of());
    assertThat(monitor.get())
        .extracting(Problem::cause, Problem::peer)
        .containsExactly(tuple("host_probe_unanswered", "n2"));

    failure = "Operation not permitted";
    assertThat(monitor.get()).extracting(Problem::cause).containsExactly("host_probe_socket");
    assertThat(monitor.get().getFirst().message()).contains(failure);
  }

  @Test
  void eachVerdictIsLoggedOnce() {
    status = active(Map.of(), List.of(new Verdict<>(1, "n2", 5)));
    assertThat(monitor.get()).isEmpty();
    status = active(Map.of(), List.of(new Verdict<>(1, "n2", 5), new Verdict<>(2, "n3", 7)));
    assertThat(monitor.get()).isEmpty();

    assertThat(logged).hasSize(2);
    assertThat(logged.remove().getMessage()).contains("event=host-silent", "nanos=5", "node=n2");
    assertThat(logged.remove().getMessage()).contains("node=n3");
  }

  private static HostProbeStatus<String> active(
      Map<String, Kernel> hosts, List<Verdict<String>> verdicts) {
    return new HostProbeStatus<>(State.ACTIVE, List.of(), hosts, verdicts, COUNTS);
  }
}
