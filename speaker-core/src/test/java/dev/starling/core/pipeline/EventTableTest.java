package dev.starling.core.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.Event;
import dev.starling.core.step.Part;
import dev.starling.core.step.RoutinePart;
import dev.starling.core.step.Subscriptions;
import dev.starling.membership.Observers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates {@code events.md} from the parts' subscriptions. */
class EventTableTest {
  private static final Path PAGE = Path.of("events.md");

  private final List<Part> parts =
      new Parts(Cast.member("a"), "a", 1, 1, new Observers(4), 1, 0).all;
  private final Map<String, Set<String>> handlers = new TreeMap<>();
  private final Set<String> alwaysFull = new HashSet<>();

  EventTableTest() {
    parts.forEach(part -> part.subscribe(new Recording(quoted(part))));
  }

  private final class Recording implements Subscriptions {
    private final String part;

    Recording(String part) {
      this.part = part;
    }

    @Override
    public <E extends Event> void change(Class<E> kind, Change<E> handler) {
      alwaysFull.add(kind.getSimpleName());
      report(kind, (_, _, _) -> true);
    }

    @Override
    public <E extends Event> void report(Class<E> kind, Report<E> handler) {
      handlers.computeIfAbsent(kind.getSimpleName(), _ -> new LinkedHashSet<>()).add(part);
    }
  }

  private static String quoted(Part part) {
    return "`" + part.getClass().getSimpleName() + "`";
  }

  @Test
  void everyEventButTheDeadlineHasAHandler() {
    assertThat(Event.class.getPermittedSubclasses())
        .filteredOn(Class::isRecord)
        .extracting(Class::getSimpleName)
        .filteredOn(kind -> !handlers.containsKey(kind))
        .containsExactly("TimePassed");
  }

  @Test
  void thePageShowsTheSubscriptions() throws IOException {
    String rows = handlers.keySet().stream().map(this::row).collect(Collectors.joining("\n"));
    String routine =
        parts.stream()
            .filter(RoutinePart.class::isInstance)
            .map(EventTableTest::quoted)
            .collect(Collectors.joining(", "));
    String page = page(rows, routine);
    if (Boolean.getBoolean("updateTables")) {
      Files.writeString(PAGE, page);
    }
    assertThat(PAGE).as("-DupdateTables=true writes the page").hasContent(page);
  }

  private static String page(String rows, String routine) {
    return """
      # Who handles each event

      An event visits these parts, in this order. [A full step](../ARCHITECTURE.md#a-step) follows if any of them has changed a fact.
      `bin/test --module=speaker-core -Dtest=EventTableTest -DupdateTables=true` generates this page.

      | event | parts | full step |
      |---|---|---|
      %s

      `TimePassed` has no handler. In any step, a part whose deadline has come causes a full step, unless it is one of these and
      its work is routine: %s.
      """
        .formatted(rows, routine);
  }

  private String row(String kind) {
    return "| `%s` | %s | %s |"
        .formatted(
            kind,
            String.join(", ", handlers.getOrDefault(kind, Set.of())),
            alwaysFull.contains(kind) ? "always" : "if a fact has changed");
  }
}
