package dev.starling.settings.config.assign;

import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.ipam.syntax.LabelSelector.Requirement;
import dev.starling.ipam.syntax.LabelSyntax;
import dev.starling.settings.config.Nearest;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.assign.AssignTable.SelectorRows;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.YamlNode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads a list of Kubernetes label selectors. */
final class SelectorListReader {
  private static final List<String> WITH_VALUES = List.of("In", "NotIn");
  private static final List<String> OPERATORS = List.of("In", "NotIn", "Exists", "DoesNotExist");

  private final SelectorRows rows;

  SelectorListReader(SelectorRows rows) {
    this.rows = rows;
  }

  List<LabelSelector> read(Section allocation) {
    return allocation.get(rows.list()).each(this::selector);
  }

  private LabelSelector selector(Value item) {
    Section fields = item.section();
    var selector =
        new LabelSelector(
            labels(fields.get(rows.labels())),
            fields.get(rows.expressions()).each(this::expression));
    long most = rows.labels().max();
    if (selector.matchLabels().size() + selector.matchExpressions().size() > most) {
      item.fault("has too many labels and expressions", "at most " + most);
    }
    return selector;
  }

  private static SortedMap<String, String> labels(Value given) {
    SortedMap<String, String> labels = new TreeMap<>();
    if (given.node() instanceof YamlNode.Entries map) {
      for (YamlNode.Entry entry : map.entries()) {
        Value label = given.part(entry.key(), "");
        String key = key(label);
        String value = key == null ? null : value(given.part(entry.value(), "." + key));
        if (key != null && value != null && labels.put(key, value) != null) {
          label.fault(Faults.shown(key) + " is given twice", "keep one of them");
        }
      }
    } else if (!given.isEmpty()) {
      given.fault("is " + given.what(), "give labels such as {team: web}");
    }
    return labels;
  }

  private @Nullable Requirement expression(Value item) {
    Section fields = item.section();
    int before = fields.faultCount();
    String key = key(fields.get(rows.key()));
    String operator = operator(fields.get(rows.operator()));
    List<String> texts = fields.get(rows.values()).each(SelectorListReader::value);
    if (key == null || operator == null || fields.faultCount() > before) {
      return null;
    }
    if (WITH_VALUES.contains(operator) && texts.isEmpty()) {
      fields.fault(rows.values(), "is missing or empty", "give at least one value for " + operator);
    } else if (!WITH_VALUES.contains(operator) && !texts.isEmpty()) {
      fields.fault(rows.values(), "is not allowed with " + operator, "remove it, or use In");
    }
    return new Requirement(key, operator, texts);
  }

  private static @Nullable String operator(Value given) {
    String wanted = "In, NotIn, Exists or DoesNotExist";
    String word = given.word(wanted);
    if (word == null) {
      return null;
    }
    String meant = Nearest.to(word, OPERATORS);
    if (word.equalsIgnoreCase(meant)) {
      return meant;
    }
    given.refuse("is unknown", Nearest.remedy(word, OPERATORS, "give " + wanted));
    return null;
  }

  private static @Nullable String key(Value given) {
    String key = given.word("the key of a label");
    if (key == null || LabelSyntax.isKey(key)) {
      return key;
    }
    String remedy =
        key.contains(":") || key.contains("=")
            ? "separate key and value with a colon and a space"
            : "give one such as team or example.com/team";
    given.refuse("is not a label key", remedy);
    return null;
  }

  private static @Nullable String value(Value given) {
    String value = given.word("the value of a label, or \"\" for an empty one");
    if (value == null || LabelSyntax.isValue(value)) {
      return value;
    }
    String remedy = "at most 63 letters, digits, -, _ and ., with a letter or digit at each end";
    given.refuse("is not a label value", remedy);
    return null;
  }
}
