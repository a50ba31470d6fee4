package dev.starling.speaker.report.why;

import dev.starling.speaker.report.overview.Overview;
import dev.starling.speaker.serve.http.BadRequest;
import dev.starling.speaker.serve.http.HttpReply;
import dev.starling.speaker.serve.http.HttpRoute;
import dev.starling.speaker.serve.http.Query;
import dev.starling.status.StatusFeatures;
import dev.starling.status.json.Json;
import dev.starling.status.why.Explainer;
import dev.starling.status.why.Explanation;
import dev.starling.status.why.NodeAnswer;
import dev.starling.status.why.Subject;
import dev.starling.status.why.Suspect;
import dev.starling.status.why.Viewpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code /api/why}: asks every member about an IP or a service, and explains the answers. */
public final class WhyRoute implements HttpRoute {
  /** The kind of the question between speakers. */
  public static final String KIND = "why";

  private static final int QUERY_MAX = 256;

  /** The event loop has not answered, so nothing is known of the present. */
  static final class LoopIsLate extends RuntimeException {}

  private final Function<Duration, @Nullable Answerer> local;
  private final Function<String, Map<String, String>> peers;

  /**
   * Creates the route.
   *
   * @param local reads this node's present state; null if the event loop does not answer in time
   * @param peers returns each member's {@link #answerPeer}, by node
   */
  public WhyRoute(
      Function<Duration, @Nullable Answerer> local, Function<String, Map<String, String>> peers) {
    this.local = local;
    this.peers = peers;
  }

  /** Returns what this node knows, for the member that asks; empty if the event loop is late. */
  public String answerPeer(String subject) {
    Answerer own = local.apply(Overview.SHORT_WAIT);
    return own == null ? "" : Json.text(own.answer(Subject.of(subject), /* whole= */ false));
  }

  @Override
  public HttpReply answer(Query query) {
    String typed = query.get("q");
    if (typed.isEmpty() || typed.length() > QUERY_MAX) {
      throw new BadRequest("give an IP or a service's name of 1 to " + QUERY_MAX + " characters");
    }
    try {
      return HttpReply.json(Json.bytes(explain(Subject.of(typed))));
    } catch (LoopIsLate _) {
      return HttpReply.loopIsLate();
    }
  }

  private Answerer present() {
    Answerer own = local.apply(Overview.LONG_WAIT);
    if (own == null) {
      throw new LoopIsLate();
    }
    return own;
  }

  Explanation explain(Subject subject) {
    Answerer first = present();
    Map<String, String> others = peers.apply(subject.text());
    // A member that has let the wait run out may have failed, and its IPs may have moved by now.
    boolean waited = others.size() + 1 < first.node().members().size();
    Answerer own =
        waited ? Objects.requireNonNullElse(local.apply(Overview.SHORT_WAIT), first) : first;
    return Explainer.of(
        subject, Viewpoint.of(own.node()), answers(subject, own, others), StatusFeatures.ALL);
  }

  /**
   * Returns the source of one round's Warnings. It reads the local state once at most, and throws
   * {@link LoopIsLate} if it cannot.
   */
  BiFunction<String, Suspect, String> examiner() {
    return new BiFunction<>() {
      private @Nullable Answerer own;

      @Override
      public String apply(String service, Suspect suspect) {
        if (own == null) {
          own = present();
        }
        Subject subject = new Subject(service, null);
        Map<String, String> others = suspect.needsPeers() ? peers.apply(service) : Map.of();
        return Explainer.warning(
            subject,
            Viewpoint.of(own.node()),
            answers(subject, own.about(service), others),
            StatusFeatures.ALL);
      }
    };
  }

  private static SortedMap<String, NodeAnswer> answers(
      Subject subject, Answerer own, Map<String, String> others) {
    SortedMap<String, NodeAnswer> answers = new TreeMap<>();
    others.forEach(
        (node, text) -> {
          try {
            answers.put(node, Json.read(text.getBytes(StandardCharsets.UTF_8), NodeAnswer.class));
          } catch (IOException _) {
            // A malformed answer counts as none.
          }
        });
    answers.put(own.node().node(), own.answer(subject, /* whole= */ true));
    return answers;
  }
}
