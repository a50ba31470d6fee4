package dev.starling.speaker.serve.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.starling.core.SpeakerState;
import java.util.List;
import java.util.Objects;
import org.slf4j.event.KeyValuePair;

/**
 * Keeps the text log of a failover short, by dropping the events that only repeat or refine other
 * lines. The level debug shows them.
 *
 * <p>These events are documented, so a lower level would take them from the programs that read the
 * JSON log. They therefore keep their level, and only the text log has this filter.
 */
final class DetailFilter extends Filter<ILoggingEvent> {
  private static final String STALLED = SpeakerState.LOCAL_STALL.name();

  @Override
  public FilterReply decide(ILoggingEvent line) {
    String event = field(line, "event");
    boolean detail =
        switch (event) {
          // The lines of the lease tell the beginning and the end of a local stall.
          case "state-changed" ->
              field(line, "to").equals(STALLED)
                  || (field(line, "from").equals(STALLED)
                      && field(line, "to").equals(SpeakerState.ACTIVE.name()));
          // Without a former owner nothing has moved, and each IP has the line of its claim.
          case "failover" -> field(line, "from").isEmpty();
          // A brief vacancy is part of a failover, whose line has its time.
          case "vacancy-ended" -> Long.parseLong(field(line, "millis")) < 1_000;
          // The allocator changes its leader with the view. A wait that lasts is a warning.
          case "assign-active", "assign-waiting" -> line.getLevel().equals(Level.INFO);
          // The problem dead_pods_avoided says the same, with a remedy.
          case "dead-pods-avoided" -> true;
          default -> false;
        };
    return detail || !field(line, LapseSummary.PEER_LEFT).isEmpty()
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }

  /** Returns an empty text if the line lacks the field. */
  private static String field(ILoggingEvent line, String key) {
    return Objects.requireNonNullElse(line.getKeyValuePairs(), List.<KeyValuePair>of()).stream()
        .filter(it -> it.key.equals(key))
        .map(it -> String.valueOf(it.value))
        .findFirst()
        .orElse("");
  }
}
