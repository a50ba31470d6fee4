package dev.starling.speaker.report.overview;

import dev.starling.core.health.serviceprobe.ProbeStatus;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.PeerQueries;
import dev.starling.speaker.serve.http.Query;
import dev.starling.speaker.serve.http.Reply;
import dev.starling.speaker.serve.http.Route;
import dev.starling.status.cluster.ProbeCheck;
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
public record ProbeCheckRoute(
    Supplier<ProbeStatus> status, Runnable check, Runnable invalidate, PeerQueries peers)
    implements Route {
  /** The kind of the question between speakers. */
  public static final String KIND = "probe-check";

  /** Returns the age of this node's results in milliseconds, or a word if it has none. */
  public String answerPeer() {
    ProbeStatus known = status.get();
    if (known.ports() == 0) {
      return "0";
    }
    check.run();
    Long since = known.checkedNanos();
    return since == null ? "none" : Long.toString(Instants.millisBetween(since, System.nanoTime()));
  }

  @Override
  public Reply answer(Query query) {
    List<String> ages = new ArrayList<>(peers.ask(KIND, "all").values());
    ages.add(answerPeer());
    // The forecast that follows must not be older than the probes.
    invalidate.run();
    Long oldest =
        ages.stream().allMatch(it -> it.matches("[0-9]{1,18}"))
            ? Collections.max(ages.stream().map(Long::valueOf).toList())
            : null;
    return Reply.json(Json.text(new ProbeCheck(oldest)).getBytes(StandardCharsets.UTF_8));
  }
}
