package dev.starling.speaker.report.why;

import dev.starling.speaker.serve.http.BadRequest;
import dev.starling.speaker.serve.http.Query;
import dev.starling.speaker.serve.http.Reply;
import dev.starling.speaker.serve.http.Route;
import dev.starling.status.json.Json;
import dev.starling.status.why.Explainer;
import dev.starling.status.why.Explanation;
import dev.starling.status.why.NodeAnswer;
import dev.starling.status.why.Subject;
import dev.starling.status.why.Suspect;
import dev.starling.status.why.Viewpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code /api/why}: asks every member about an IP or a service, and explains the answers. */
public final class WhyRoute implements Route {
  /** The kind of the question between speakers. */
  public static final String KIND = "why";

  private static final int QUERY_MAX = 256;

  private final Supplier<Answerer> local;
  private final Function<String, Map<String, String>> peers;

  /** {@code peers} returns each member's {@link #answerPeer}, by node. */
  public WhyRoute(Supplier<Answerer> local, Function<String, Map<String, String>> peers) {
    this.local = local;
    this.peers = peers;
  }

  /** Returns what this node knows, for the member that asks. */
  public String answerPeer(String subject) {
    return Json.text(local.get().answer(Subject.of(subject), /* whole= */ false));
  }

  @Override
  public Reply answer(Query query) {
    String typed = query.get("q");
    if (typed.isEmpty() || typed.length() > QUERY_MAX) {
      throw new BadRequest("give an IP or a service's name of 1 to " + QUERY_MAX + " characters");
    }
    return Reply.json(Json.bytes(explain(Subject.of(typed))));
  }

  Explanation explain(Subject subject) {
    Answerer own = local.get();
    return Explainer.of(
        subject, Viewpoint.of(own.node()), answers(subject, own, peers.apply(subject.text())));
  }

  /** Returns the source of one round's Warnings. It reads the local state once at most. */
  BiFunction<String, Suspect, String> examiner() {
    return new BiFunction<>() {
      private @Nullable Answerer own;

      @Override
      public String apply(String service, Suspect suspect) {
        if (own == null) {
          own = local.get();
        }
        Subject subject = new Subject(service, null);
        Map<String, String> others = suspect.needsPeers() ? peers.apply(service) : Map.of();
        return Explainer.warning(
            subject, Viewpoint.of(own.node()), answers(subject, own.about(service), others));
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
