package dev.starling.chaos.nodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * One line of a speaker's JSON log. This is the one place that knows the names in it.
 *
 * @param nanos when it happened, on the clock of {@link System#nanoTime}, which all processes of a
 *     Linux machine share
 * @param name what happened
 * @param fields the whole line
 */
public record LogEvent(long nanos, String name, JsonNode fields) {
  private static final String SUSPECTED = "suspected";
  private static final String VIEW_INSTALLED = "view-installed";
  private static final ObjectMapper MAPPER = new ObjectMapper();

  /** Reads a line; empty for lines that are not events, as the JVM's own. */
  public static Optional<LogEvent> parse(String line) {
    if (!line.startsWith("{")) {
      return Optional.empty();
    }
    try {
      JsonNode fields = MAPPER.readTree(line);
      if (!fields.path("event").isString() || !fields.path("nanos").isIntegralNumber()) {
        return Optional.empty();
      }
      return Optional.of(
          new LogEvent(fields.get("nanos").longValue(), fields.get("event").stringValue(), fields));
    } catch (JacksonException e) {
      return Optional.empty();
    }
  }

  /** Whether enough observers reported {@code node}. */
  public boolean suspects(String node) {
    return name.equals(SUSPECTED) && fields.path("node").asString().equals(node);
  }

  /** How long the suspected node had been silent; negative if this speaker did not observe it. */
  public long silentMillis() {
    return fields.path("silentMillis").asLong(-1);
  }

  /** Whether a view without {@code node} came into force. */
  public boolean installsViewWithout(String node) {
    return name.equals(VIEW_INSTALLED) && !members().contains(node);
  }

  /** Whether all that follows a start is over. */
  public boolean endsWarmUp() {
    return name.equals("warmed-up");
  }

  /** The members of the view that came into force. */
  public List<String> members() {
    List<String> members = new ArrayList<>();
    fields.path("members").forEach(member -> members.add(member.asString()));
    return members;
  }
}
