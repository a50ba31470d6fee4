package dev.starling.chaos.history.stage;

import dev.starling.chaos.Lab;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.history.judge.Episode;
import dev.starling.chaos.history.judge.Observations;
import dev.starling.chaos.history.judge.Round;
import dev.starling.chaos.history.judge.Sample;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerLog;
import dev.starling.chaos.observe.WireFrame;
import dev.starling.histories.script.History;
import dev.starling.histories.script.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One round of a soak on a steady {@link Lab}, whose observers resolve milliseconds. */
public final class SoakRound implements Cluster, AutoCloseable {
  private static final int LEAD_MILLIS = 100;
  private static final int LATE_REPLY_MILLIS = 100;

  /** A speaker writes some forty lines of 300 bytes in a round. */
  private static final long LOG_BYTES_LIMIT = 256 << 10;

  /** A speaker prints this if it starts before its card has a carrier, as after a power cut. */
  private static final String NO_CARRIER = "is not a valid address on any local network interface";

  private final Lab lab;
  private final History history;
  private final CoreWait coreWait;
  private final LatenessMeter lateness;
  private final Map<String, Long> logBytesBefore = new TreeMap<>();

  /** The pause after the history's last step is the calm time, in which no probe may be lost. */
  public SoakRound(Lab lab, History history) {
    this.lab = lab;
    this.history = history;
    this.coreWait = new CoreWait(lab);
    this.lateness =
        new LatenessMeter(
            lab.network().client(), lab.plan().nodes().stream().map(lab::speaker).toList());
    lab.plan().nodes().forEach(node -> logBytesBefore.put(node, lab.speaker(node).log().bytes()));
  }

  @Override
  public Stopwatch awaitStart() {
    Stopwatch clock = new Stopwatch();
    // The judge must see who served before the first fault, or that fault explains no outage.
    Patience.pause(LEAD_MILLIS);
    return clock;
  }

  @Override
  public long inject(Kind kind, String target, Duration time) {
    return new LabFaults(lab.network(), files(), lab::speaker)
        .inject(kind, Episode.hosts(target), time);
  }

  @Override
  public Observations awaitHealing(Stopwatch clock, List<Episode> episodes) {
    Steadiness.await(lab);
    double steady = clock.now();
    Map<String, String> verdicts = new TreeMap<>();
    for (String ip : lab.plan().serviceIps()) {
      String known = lab.clientNeighbour(ip).map(this::nodeOf).orElse("nobody");
      if (!known.equals(lab.plan().firstOwner())) {
        verdicts.put("the client's neighbour table", ip + " is at " + known);
      }
    }
    Patience.pause(Math.round(history.steps().getLast().pauseSeconds() * 1_000));
    lab.checkAlive();
    return observe(clock, episodes, steady, verdicts);
  }

  @Override
  public void close() {
    lateness.close();
  }

  @Override
  public SpeakerFiles files() {
    return lab.files();
  }

  @Override
  public Observations observe(Stopwatch clock, List<Episode> episodes) {
    return observe(clock, episodes, clock.now(), Map.of());
  }

  private Observations observe(
      Stopwatch clock, List<Episode> episodes, double steady, Map<String, String> verdicts) {
    double end = clock.now();
    Patience.pause(LATE_REPLY_MILLIS);
    Map<String, List<Sample>> requests = new TreeMap<>();
    Map<String, List<Sample>> replies = new TreeMap<>();
    for (String ip : lab.plan().serviceIps()) {
      requests.put(
          ip,
          lab.prober().log(ip).since(clock.zeroNanos()).stream()
              .map(probe -> Clients.sample(clock.at(probe.sentNanos()), probe.answer()))
              .filter(sample -> sample.at() < end)
              .toList());
      replies.put(
          ip,
          Replies.of(lab.asker().since(clock.zeroNanos()), ip, lab.plan().nodes(), clock).stream()
              .filter(sample -> sample.at() < end)
              .toList());
    }
    List<String> errors = new ArrayList<>();
    long logBytes = 0;
    for (var before : logBytesBefore.entrySet()) {
      SpeakerLog log = lab.speaker(before.getKey()).log();
      logBytes = Math.max(logBytes, log.bytes() - before.getValue());
      error(log, clock).ifPresent(line -> errors.add(before.getKey() + " printed " + line));
    }
    if (logBytes > LOG_BYTES_LIMIT) {
      errors.add("a speaker wrote " + logBytes + " bytes of log in one round");
    }
    var round = new Round(steady, takeovers(clock, episodes), logBytes, coreWait.meanMillis());
    return new Observations(
        history.setup(),
        episodes,
        requests,
        replies,
        List.of(),
        List.of(),
        verdicts,
        errors,
        lateness.read(clock),
        end,
        Optional.of(round));
  }

  private List<Double> takeovers(Stopwatch clock, List<Episode> episodes) {
    String owner = lab.plan().firstOwner();
    if (episodes.size() != 1 || !episodes.getFirst().strikes(owner)) {
      return List.of();
    }
    Episode fault = episodes.getFirst();
    Map<String, Double> millis = new TreeMap<>();
    for (WireFrame frame : lab.capture().since(clock.zeroNanos())) {
      double at = clock.at(frame.nanos());
      if (frame.gratuitous() && !nodeOf(frame.mac()).equals(owner) && fault.touches(at, at)) {
        millis.putIfAbsent(frame.ip(), Math.round((at - fault.from()) * 1e4) / 10.0);
      }
    }
    return List.copyOf(millis.values());
  }

  private static Optional<String> error(SpeakerLog log, Stopwatch clock) {
    return log.eventsSince(clock.zeroNanos()).stream()
        .filter(event -> event.fields().path("level").asString().equals("ERROR"))
        .map(event -> event.fields().toString())
        .findFirst()
        .or(() -> log.strangeLines().stream().filter(it -> !it.contains(NO_CARRIER)).findFirst());
  }

  private String nodeOf(String mac) {
    return Replies.hostOf(mac, lab.plan().nodes());
  }
}
