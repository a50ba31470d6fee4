package dev.starling.speaker.config.assign;

import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Setting.Kind;
import dev.starling.speaker.kube.model.Limits;
import java.util.List;
import java.util.stream.Stream;

/** The rows of the table of settings that are about assigning IPs and generating the key. */
public final class AssignTable {
  private static final String POOL = "kubernetes.pools[].";
  static final String ALLOCATION = "serviceAllocation";
  static final String ALLOCATION_PREFIX = POOL + ALLOCATION + ".";

  public static final Setting ASSIGN =
      ofVariable(
          "assign",
          Variables.ASSIGN,
          "Assign IPs from the pools to Services of type LoadBalancer. Needs the rights of the"
              + " kustomize component `assign`.");
  public static final Setting GENERATE_KEY =
      ofVariable(
          "generateKey",
          Variables.GENERATE_KEY,
          "Write a random key into `secret` if it has none. Needs the right to patch it.");
  static final Setting AUTO_ASSIGN =
      flag(
          "autoAssign",
          true,
          "With `false`, only a Service that requests this pool or one of its IPs gets an IP from"
              + " it.");
  static final Setting AVOID_BUGGY_IPS =
      flag("avoidBuggyIPs", false, "Assign no IPv4 address that ends in `.0` or `.255`.");
  static final Setting PRIORITY =
      new Setting(
          ALLOCATION_PREFIX + "priority",
          Kind.INTEGER,
          "0",
          "`0`",
          0,
          Integer.MAX_VALUE,
          true,
          "Order among the pools with `serviceAllocation`: 1 is tried first, and 0 last.");
  static final Setting NAMESPACES =
      list(
          ALLOCATION_PREFIX + "namespaces",
          Kind.NAMES,
          "all, unless `namespaceSelectors` is given",
          1_000,
          "Namespaces whose Services may use the pool.");
  static final SelectorRows NAMESPACE_SELECTORS =
      SelectorRows.of(
          "namespaceSelectors",
          "none",
          "Label selectors. A namespace that matches one of them counts as one of `namespaces`.");
  static final SelectorRows SERVICE_SELECTORS =
      SelectorRows.of(
          "serviceSelectors",
          "all Services",
          "Label selectors. A Service must match one of them to use the pool.");

  /** The rows, in the order of the page's table. */
  public static final List<Setting> ALL =
      Stream.of(
              Stream.of(AUTO_ASSIGN, AVOID_BUGGY_IPS, PRIORITY, NAMESPACES),
              NAMESPACE_SELECTORS.all(),
              SERVICE_SELECTORS.all(),
              Stream.of(ASSIGN, GENERATE_KEY))
          .flatMap(rows -> rows)
          .toList();

  /** The rows of one list of label selectors. */
  record SelectorRows(
      Setting list,
      Setting labels,
      Setting expressions,
      Setting key,
      Setting operator,
      Setting values) {
    static SelectorRows of(String name, String fallback, String doc) {
      String selector = ALLOCATION_PREFIX + name + "[].";
      String expression = selector + "matchExpressions[].";
      int parts = Limits.REQUIREMENTS_OF_SELECTOR;
      return new SelectorRows(
          AssignTable.list(ALLOCATION_PREFIX + name, Kind.SECTIONS, fallback, 64, doc),
          AssignTable.list(
              selector + "matchLabels",
              Kind.LABELS,
              "none",
              parts,
              "Labels that must all be present, such as `{team: web}`."),
          AssignTable.list(
              selector + "matchExpressions",
              Kind.SECTIONS,
              "none",
              parts,
              "Conditions that must all hold."),
          required(expression + "key", 317, "Key of a label."),
          required(expression + "operator", 12, "`In`, `NotIn`, `Exists` or `DoesNotExist`."),
          AssignTable.list(
              expression + "values",
              Kind.NAMES,
              "none",
              Limits.VALUES_OF_REQUIREMENT,
              "Values of the label, for `In` and `NotIn`."));
    }

    Stream<Setting> all() {
      return Stream.of(list, labels, expressions, key, operator, values);
    }
  }

  private AssignTable() {}

  private static Setting ofVariable(String name, String variable, String doc) {
    String fallback = "`" + variable + "`, then `false`";
    return new Setting("kubernetes." + name, Kind.FLAG, "false", fallback, 0, 0, false, doc);
  }

  private static Setting flag(String name, boolean value, String doc) {
    String text = String.valueOf(value);
    return new Setting(POOL + name, Kind.FLAG, text, "`" + text + "`", 0, 0, true, doc);
  }

  private static Setting list(String key, Kind kind, String fallback, long max, String doc) {
    return new Setting(key, kind, null, fallback, 0, max, true, doc);
  }

  private static Setting required(String key, long max, String doc) {
    return new Setting(key, Kind.TEXT, null, "required", 1, max, true, doc);
  }
}
