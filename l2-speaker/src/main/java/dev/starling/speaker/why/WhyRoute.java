package dev.starling.speaker.why;

import dev.starling.speaker.http.BadRequest;
import dev.starling.speaker.http.Query;
import dev.starling.speaker.http.Reply;
import dev.starling.speaker.http.Route;
import dev.starling.speaker.json.JsonObject;
import dev.starling.speaker.json.JsonTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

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
    String self = state.status().node();
    SortedMap<String, String> texts = new TreeMap<>(peers.apply(subject.text()));
    texts.put(self, NodeAnswer.of(subject, state, /* whole= */ true).text());
    SortedMap<String, JsonTree> answers = new TreeMap<>();
    texts.forEach((node, text) -> read(text).ifPresent(answer -> answers.put(node, answer)));
    return Explanation.of(subject, Viewpoint.of(state.status()), answers);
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
