package dev.starling.kube.plan;

import dev.starling.core.ownership.placement.Preference;
import dev.starling.ipam.syntax.FaultReason;
import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ModelRules;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the annotations {@code prefer} and {@code failback} of a Service for the {@link
 * PlacementPlanner}: the nodes that should own its IP, and how long the IP waits before it returns
 * to one.
 *
 * <p>Any tenant can write them, and every speaker parses them. So their size is limited, and a bad
 * value is reported and reads as missing, which leaves the IP to the defaults. One bad name voids
 * the whole list, since the rest would be an order that nobody wrote. {@code PlacementPlannerTest}
 * shows the accepted forms.
 */
final class PlacementAnnotations {
  /** As in the settings file. */
  static final int NODES_MAX = 250;

  private static final int FAILBACK_LENGTH_MAX = 64;

  /** Brackets and quotes count as separators, so a YAML or JSON list is read too. */
  private static final Pattern SEPARATORS = Pattern.compile("[,\\[\\]\"'\\s\\h]++");

  private static final Pattern NODE = Pattern.compile("[a-z0-9]([a-z0-9.-]*[a-z0-9])?");

  private PlacementAnnotations() {}

  /** Returns the valid values. A faulty one is null, and goes to {@code faults}. */
  static Preference read(
      KubeService service,
      PlacementPlanner.FailbackParser parser,
      BiConsumer<FaultReason, String> faults) {
    String prefer = service.annotations().get(ModelRules.PREFER_ANNOTATION);
    String failback = service.annotations().get(ModelRules.FAILBACK_ANNOTATION);
    Consumer<String> badPrefer =
        why ->
            faults.accept(FaultReason.PREFER, ModelRules.PREFER_ANNOTATION + " is ignored: " + why);
    Consumer<String> badFailback =
        why ->
            faults.accept(
                FaultReason.FAILBACK, ModelRules.FAILBACK_ANNOTATION + " is ignored: " + why);
    return new Preference(
        prefer == null ? null : nodes(prefer, badPrefer),
        failback == null ? null : failback(failback, parser, badFailback));
  }

  private static @Nullable List<String> nodes(String text, Consumer<String> refusal) {
    List<String> words =
        SEPARATORS.splitAsStream(text).filter(w -> !w.isEmpty()).limit(NODES_MAX + 1).toList();
    if (words.size() > NODES_MAX) {
      refusal.accept("it has more than " + NODES_MAX + " names");
      return null;
    }
    Set<String> names = new LinkedHashSet<>();
    for (String word : words) {
      if (word.length() > Limits.NAME_LENGTH || !NODE.matcher(word).matches()) {
        refusal.accept("give node names with commas between them, not \"" + word + "\"");
        return null;
      }
      if (!names.add(word)) {
        refusal.accept(word + " is given twice");
        return null;
      }
    }
    return List.copyOf(names);
  }

  private static @Nullable Duration failback(
      String text, PlacementPlanner.FailbackParser parser, Consumer<String> refusal) {
    if (text.length() > FAILBACK_LENGTH_MAX) {
      refusal.accept("it has more than " + FAILBACK_LENGTH_MAX + " characters");
      return null;
    }
    return parser.parse(text.strip(), refusal);
  }
}
