package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.judge.Break;
import dev.starling.chaos.history.judge.Sample;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.observe.Probe;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.StreamClient;
import dev.starling.chaos.observe.Ticker;
import dev.starling.histories.script.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Short requests to every service IP, and long connections to the web service. */
final class Clients implements AutoCloseable {
  private static final RequestClient.Style REQUESTS = new RequestClient.Style(100, 400, 400, 1);
  private static final StreamClient.Timing STREAMS = new StreamClient.Timing(200, 400, 15_000);
  private static final Duration CONNECTION_PAUSE = Duration.ofSeconds(4);
  private static final int STREAMS_MAX = 2_000;

  private final Namespace namespace;
  private final Map<String, RequestClient> requests = new TreeMap<>();
  private final List<StreamClient> streams = new CopyOnWriteArrayList<>();
  private final List<Ticker> connectors = new ArrayList<>();

  /** Starts the requests. */
  Clients(Namespace namespace) {
    this.namespace = namespace;
    for (String ip : Service.allIps()) {
      requests.put(ip, new RequestClient(namespace, List.of(ip), Service.of(ip).port(), REQUESTS));
    }
  }

  /** From now on opens {@code count} long connections to each web IP every few seconds. */
  void keepConnecting(int count) {
    for (int i = 0; i < count; i++) {
      for (String ip : Service.WEB.ips()) {
        connectors.add(new Ticker(namespace, "connector", CONNECTION_PAUSE, _ -> connect(ip)));
      }
    }
  }

  /** The requests since the moment 0, for each IP. */
  Map<String, List<Sample>> requests(Stopwatch clock) {
    Map<String, List<Sample>> samples = new TreeMap<>();
    requests.forEach(
        (ip, client) ->
            samples.put(
                ip,
                client.endedSince(clock.zeroNanos()).stream()
                    .map(each -> sample(clock.at(each.nanos()), each.answer()))
                    .toList()));
    return samples;
  }

  List<Break> breaks(Stopwatch clock) {
    return streams.stream()
        .flatMap(each -> each.fates().stream())
        .filter(StreamClient.Fate::broken)
        .map(
            it ->
                new Break(
                    it.node(),
                    clock.at(it.openedNanos()),
                    clock.at(it.brokenNanos().orElseThrow())))
        .sorted(Comparator.comparingDouble(Break::at))
        .toList();
  }

  @Override
  public void close() {
    connectors.forEach(Ticker::close);
    requests.values().forEach(RequestClient::close);
    streams.forEach(StreamClient::close);
  }

  static Sample sample(double at, Optional<Probe.Answer> answer) {
    return new Sample(at, answer.map(it -> Set.of(it.node())).orElse(Set.of()));
  }

  private void connect(String ip) {
    try {
      if (streams.size() < STREAMS_MAX) {
        streams.add(StreamClient.echoed(namespace, List.of(ip), Service.WEB.port(), 1, STREAMS));
      }
    } catch (LabException _) {
      // The requests show whether the IP accepts new connections.
    }
  }
}
