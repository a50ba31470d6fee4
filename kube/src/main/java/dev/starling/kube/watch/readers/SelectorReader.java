package dev.starling.kube.watch.readers;

import dev.starling.core.json.Checked;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.ipam.syntax.LabelSelector.Requirement;
import dev.starling.kube.client.json.Binder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Reads a {@code LabelSelector} of an advertisement or a pool.
 *
 * <p>Elsewhere, a field of the wrong JSON type reads as missing. A selector that lost a part would
 * select more than its author wrote: without {@code rack: 7}, whose value is no string, it would
 * match every node. So such a part becomes an invalid requirement, for which the model refuses the
 * whole selector. {@code ObjectReadersTest} shows that.
 */
public final class SelectorReader {
  private static final Requirement UNREADABLE = new Requirement("", "", List.of());
  private static final Binder<Selector> BINDER = Binder.of(Selector.class);

  private record Selector(
      Checked<SortedMap<String, Checked<String>>> matchLabels,
      Checked<List<Requirement>> matchExpressions) {}

  private SelectorReader() {}

  public static LabelSelector read(JsonParser json) throws IOException {
    if (!json.hasToken(JsonToken.START_OBJECT)) {
      return new LabelSelector(Collections.emptySortedMap(), List.of(UNREADABLE));
    }
    Selector selector = BINDER.read(json);
    List<Requirement> expressions = new ArrayList<>(selector.matchExpressions.orElse(List.of()));
    if (selector.matchExpressions.malformed()) {
      expressions.add(UNREADABLE);
    }
    var written = selector.matchLabels.orElse(Collections.emptySortedMap());
    SortedMap<String, String> labels = new TreeMap<>();
    written.forEach((key, label) -> labels.compute(key, (_, _) -> label.value()));
    if (selector.matchLabels.malformed() || labels.size() < written.size()) {
      expressions.add(UNREADABLE);
    }
    return new LabelSelector(labels, expressions);
  }
}
