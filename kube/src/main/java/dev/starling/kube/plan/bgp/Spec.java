package dev.starling.kube.plan.bgp;

import static dev.starling.kube.plan.bgp.InvalidObjectException.checked;
import static dev.starling.kube.plan.bgp.InvalidObjectException.invalid;

import dev.starling.ipam.syntax.FaultReason;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.model.SelectorList;
import dev.starling.kube.model.bgp.BgpObject;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to the fields of a BGP object's spec, which the watch keeps as it was written. An
 * empty text counts as missing, as it does in Go, so that an object means what it means to MetalLB.
 *
 * <p>Each method throws {@link InvalidObjectException} with the field's path for a bad value, and
 * {@link #only} does so for an unknown field. Otherwise a misspelt or mistyped field would silently
 * get its default, and the session or route would differ from what the operator wrote.
 */
final class Spec {
  private final String path;
  private final Map<?, ?> fields;

  private Spec(String path, Object value) {
    if (!(value instanceof Map<?, ?> members)) {
      throw invalid(path, "must be an object");
    }
    this.path = path;
    fields = members;
  }

  static Spec of(BgpObject object) {
    return new Spec("spec", object.spec());
  }

  /** Refuses every field but these. */
  Spec only(String... known) {
    for (Object key : fields.keySet()) {
      String name = key.toString();
      if (!List.of(known).contains(name)) {
        throw unsupported(name);
      }
    }
    return this;
  }

  InvalidObjectException unsupported(String name) {
    return new InvalidObjectException("unsupportedField", pathOf(name) + " is not supported");
  }

  InvalidObjectException missing(String names) {
    return new InvalidObjectException("missingField", pathOf(names) + " is missing");
  }

  String pathOf(String name) {
    return path + "." + name;
  }

  /** Whether the field has a value other than its type's zero. */
  boolean has(String name) {
    return switch (fields.get(name)) {
      case null -> false;
      case String text -> !text.isEmpty();
      case Long number -> number != 0;
      case Boolean value -> value;
      default -> true;
    };
  }

  String text(String name) {
    Object value = fields.get(name);
    return value == null ? "" : textOf(value, pathOf(name));
  }

  private static String textOf(Object value, String path) {
    if (value instanceof String text) {
      return text;
    }
    throw invalid(path, "must be a string");
  }

  /** Returns the parsed text, or null if it is missing. */
  <T> @Nullable T parsed(String name, Function<String, T> parser) {
    String text = text(name);
    return text.isEmpty() ? null : checked(pathOf(name), () -> parser.apply(text));
  }

  long number(String name, long min, long max, long otherwise) {
    Object value = fields.get(name);
    if (value == null) {
      return otherwise;
    }
    if (value instanceof Long number && number >= min && number <= max) {
      return number;
    }
    throw invalid(pathOf(name), "must be a number from " + min + " to " + max);
  }

  boolean flag(String name) {
    if (valueOr(name, false) instanceof Boolean on) {
      return on;
    }
    throw invalid(pathOf(name), "must be true or false");
  }

  Spec section(String name) {
    return new Spec(pathOf(name), valueOr(name, Map.of()));
  }

  private Object valueOr(String name, Object otherwise) {
    Object value = fields.get(name);
    return value == null ? otherwise : value;
  }

  List<String> texts(String name) {
    return items(name).stream().map(item -> textOf(item, pathOf(name) + "[]")).toList();
  }

  List<Spec> sections(String name) {
    List<?> items = items(name);
    return IntStream.range(0, items.size())
        .mapToObj(i -> new Spec(pathOf(name) + "[" + i + "]", items.get(i)))
        .toList();
  }

  private List<?> items(String name) {
    if (valueOr(name, List.of()) instanceof List<?> items
        && items.size() <= Limits.VALUES_OF_REQUIREMENT) {
      return items;
    }
    throw invalid(pathOf(name), "must be a list of at most " + Limits.VALUES_OF_REQUIREMENT);
  }

  SelectorList selectors(String name) {
    List<LabelSelector> selectors = sections(name).stream().map(Spec::selector).toList();
    return new SelectorList(selectors.isEmpty(), selectors);
  }

  private LabelSelector selector() {
    only("matchLabels", "matchExpressions");
    Spec labels = section("matchLabels");
    SortedMap<String, String> values = new TreeMap<>();
    labels.fields.keySet().stream()
        .map(Object::toString)
        .forEach(key -> values.put(key, labels.text(key)));
    var selector =
        new LabelSelector(
            values, sections("matchExpressions").stream().map(Spec::requirement).toList());
    FaultReason fault = selector.fault();
    if (fault != null) {
      throw invalid(path, explained(fault));
    }
    return selector;
  }

  private LabelSelector.Requirement requirement() {
    only("key", "operator", "values");
    return new LabelSelector.Requirement(text("key"), text("operator"), texts("values"));
  }

  private static String explained(FaultReason fault) {
    return switch (fault) {
      case SELECTOR_OPERATOR -> "an operator is none of In, NotIn, Exists and DoesNotExist";
      case SELECTOR_VALUES -> "In and NotIn need values, and the other operators take none";
      case SELECTOR_KEY -> "a key is not a valid label key";
      case SELECTOR_VALUE -> "a value is not a valid label value";
      default -> "the selector is too large";
    };
  }
}
