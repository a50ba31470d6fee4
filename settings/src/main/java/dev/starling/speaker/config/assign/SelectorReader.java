package dev.starling.speaker.config.assign;

import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Nearest;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Values;
import dev.starling.speaker.config.assign.AssignTable.SelectorRows;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.kube.model.LabelSelector;
import dev.starling.speaker.kube.model.LabelSelector.Requirement;
import dev.starling.speaker.kube.model.LabelSyntax;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads a list of Kubernetes label selectors. */
final class SelectorReader {
  private static final List<String> WITH_VALUES = List.of("In", "NotIn");
  private static final List<String> OPERATORS = List.of("In", "NotIn", "Exists", "DoesNotExist");

  private final Faults faults;
  private final Values values;
  private final SelectorRows rows;

  SelectorReader(Faults faults, SelectorRows rows) {
    this.faults = faults;
    this.values = new Values(faults);
    this.rows = rows;
  }

  List<LabelSelector> read(Fields allocation) {
    List<LabelSelector> selectors = new ArrayList<>();
    List<YamlNode> items = allocation.items(rows.list());
    for (int i = 0; i < items.size(); i++) {
      String at = allocation.path(rows.list()) + "[" + i + "]";
      var section = new Section(items.get(i), rows.list().key() + "[].", at + ".", faults);
      Fields fields = new Fields(section, faults);
      var selector = new LabelSelector(labels(fields), expressions(fields));
      long most = rows.labels().max();
      if (selector.matchLabels().size() + selector.matchExpressions().size() > most) {
        faults.add(items.get(i), at, "has too many labels and expressions", "at most " + most);
      }
      selectors.add(selector);
    }
    return selectors;
  }

  private SortedMap<String, String> labels(Fields selector) {
    SortedMap<String, String> labels = new TreeMap<>();
    YamlNode node = selector.node(rows.labels());
    String path = selector.path(rows.labels());
    if (node instanceof YamlNode.Entries map) {
      for (YamlNode.Entry entry : map.entries()) {
        String key = key(entry.key(), path);
        String value = key == null ? null : value(entry.value(), path + "." + key);
        if (key != null && value != null && labels.put(key, value) != null) {
          faults.add(entry.key(), path, Faults.shown(key) + " is given twice", "keep one of them");
        }
      }
    } else if (node != null && !node.isEmpty()) {
      faults.add(node, path, "is " + node.what(), "give labels such as {team: web}");
    }
    return labels;
  }

  private List<Requirement> expressions(Fields selector) {
    List<Requirement> requirements = new ArrayList<>();
    List<YamlNode> items = selector.items(rows.expressions());
    for (int i = 0; i < items.size(); i++) {
      String at = selector.path(rows.expressions()) + "[" + i + "].";
      var section = new Section(items.get(i), rows.expressions().key() + "[].", at, faults);
      Requirement requirement = expression(new Fields(section, faults));
      if (requirement != null) {
        requirements.add(requirement);
      }
    }
    return requirements;
  }

  private @Nullable Requirement expression(Fields fields) {
    int before = faults.count();
    YamlNode keyNode = fields.node(rows.key());
    String key = keyNode == null ? null : key(keyNode, fields.path(rows.key()));
    String operator = operator(fields);
    List<String> texts = new ArrayList<>();
    List<YamlNode> items = fields.items(rows.values());
    for (int i = 0; i < items.size(); i++) {
      String value = value(items.get(i), fields.path(rows.values()) + "[" + i + "]");
      if (value != null) {
        texts.add(value);
      }
    }
    if (key == null || operator == null || faults.count() > before) {
      return null;
    }
    if (WITH_VALUES.contains(operator) && texts.isEmpty()) {
      fields.fault(rows.values(), "is missing or empty", "give at least one value for " + operator);
    } else if (!WITH_VALUES.contains(operator) && !texts.isEmpty()) {
      fields.fault(rows.values(), "is not allowed with " + operator, "remove it, or use In");
    }
    return new Requirement(key, operator, texts);
  }

  private @Nullable String operator(Fields fields) {
    YamlNode node = fields.node(rows.operator());
    String wanted = "In, NotIn, Exists or DoesNotExist";
    String word = node == null ? null : values.word(node, fields.path(rows.operator()), wanted);
    if (word == null) {
      return null;
    }
    String meant = Nearest.to(word, OPERATORS);
    if (word.equalsIgnoreCase(meant)) {
      return meant;
    }
    String remedy = meant == null ? "give " + wanted : "did you mean " + meant + "?";
    fields.refuse(rows.operator(), "is unknown", remedy);
    return null;
  }

  private @Nullable String key(YamlNode node, String path) {
    String key = values.word(node, path, "the key of a label");
    if (key == null || LabelSyntax.isKey(key)) {
      return key;
    }
    String remedy =
        key.contains(":") || key.contains("=")
            ? "separate key and value with a colon and a space"
            : "give one such as team or example.com/team";
    faults.add(node, path, node.what() + " is no label key", remedy);
    return null;
  }

  private @Nullable String value(YamlNode node, String path) {
    String value = values.word(node, path, "the value of a label, or \"\" for an empty one");
    if (value == null || LabelSyntax.isValue(value)) {
      return value;
    }
    String remedy = "at most 63 letters, digits, -, _ and ., with a letter or digit at each end";
    faults.add(node, path, node.what() + " is no label value", remedy);
    return null;
  }
}
