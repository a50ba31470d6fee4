package dev.starling.speaker.report.overview;

import dev.starling.core.health.serviceprobe.ServiceProbeStatus;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.PeerQueries;
import dev.starling.speaker.serve.http.HttpReply;
import dev.starling.speaker.serve.http.HttpRoute;
import dev.starling.speaker.serve.http.Query;
import dev.starling.status.cluster.ServiceProbeCheck;
import dev.starling.status.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * {@code /api/probe-check}: has each member repeat its service probes, at most once a second, and
 * returns the age of the oldest results.
 */
public record ServiceProbeCheckRoute(
    Supplier<ServiceProbeStatus> status, Runnable check, Runnable invalidate, PeerQueries peers)
    implements HttpRoute {
  /** The kind of the question between speakers. */
  public static final String KIND = "probe-check";

  /** Returns the age of this node's results in milliseconds, or a word if it has none. */
  public String answerPeer() {
    ServiceProbeStatus known = status.get();
    if (known.ports() == 0) {
      return "0";
    }
    check.run();
    Long since = known.checkedNanos();
    return since == null ? "none" : Long.toString(Instants.millisBetween(since, System.nanoTime()));
  }

  @Override
  public HttpReply answer(Query query) {
    List<String> ages = new ArrayList<>(peers.ask(KIND, "all").values());
    ages.add(answerPeer());
    // The forecast that follows must not be older than the probes.
    invalidate.run();
    Long oldest =
        ages.stream().allMatch(it -> it.matches("[0-9]{1,18}"))
            ? Collections.max(ages.stream().map(Long::valueOf).toList())
            : null;
    return HttpReply.json(
        Json.text(new ServiceProbeCheck(oldest)).getBytes(StandardCharsets.UTF_8));
  }
}
