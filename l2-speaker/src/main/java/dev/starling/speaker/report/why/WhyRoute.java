package dev.starling.speaker.report.why;

import dev.starling.speaker.http.BadRequest;
import dev.starling.speaker.http.Query;
import dev.starling.speaker.http.Reply;
import dev.starling.speaker.http.Route;
import dev.starling.speaker.status.json.JsonObject;
import dev.starling.speaker.status.json.JsonTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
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

  private final Supplier<LocalState> local;
  private final Function<String, Map<String, String>> peers;

  /** {@code peers} returns each member's {@link #answerPeer}, by node. */
  public WhyRoute(Supplier<LocalState> local, Function<String, Map<String, String>> peers) {
    this.local = local;
    this.peers = peers;
  }

  /** Returns what this node knows, for the member that asks. */
  public String answerPeer(String subject) {
    return NodeAnswer.of(Subject.of(subject), local.get(), /* whole= */ false).text();
  }

  @Override
  public Reply answer(Query query) {
    String typed = query.get("q");
    if (typed.isEmpty() || typed.length() > QUERY_MAX) {
      throw new BadRequest("give an IP or a service's name of 1 to " + QUERY_MAX + " characters");
    }
    return Reply.json(explain(Subject.of(typed)));
  }

  JsonObject explain(Subject subject) {
    LocalState state = local.get();
    return Explanation.of(
        subject,
        Viewpoint.of(state.status()),
        answers(subject, state, peers.apply(subject.text())));
  }

  /** Returns the source of one round's Warnings. It reads the local state once at most. */
  BiFunction<String, Suspect, String> examiner() {
    return new BiFunction<>() {
      private @Nullable LocalState state;

      @Override
      public String apply(String service, Suspect suspect) {
        if (state == null) {
          state = local.get();
        }
        Subject subject = new Subject(service, null);
        Map<String, String> others = suspect.needsPeers() ? peers.apply(service) : Map.of();
        return Explanation.warning(
            subject, Viewpoint.of(state.status()), answers(subject, state.about(service), others));
      }
    };
  }

  private static SortedMap<String, JsonTree> answers(
      Subject subject, LocalState state, Map<String, String> others) {
    String self = state.status().node();
    SortedMap<String, String> texts = new TreeMap<>(others);
    texts.put(self, NodeAnswer.of(subject, state, /* whole= */ true).text());
    SortedMap<String, JsonTree> answers = new TreeMap<>();
    texts.forEach((node, text) -> read(text).ifPresent(answer -> answers.put(node, answer)));
    return answers;
  }

  /** A malformed answer counts as none. */
  private static Optional<JsonTree> read(String text) {
    try {
      return Optional.of(JsonTree.read(text.getBytes(StandardCharsets.UTF_8)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
