package dev.starling.migrate.kubernetes;

import dev.starling.kube.client.json.JsonTree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The variables and flags of a Go program. Asking for a value that is hidden records a risk. */
final class Options {
  private final Workload workload;
  private final Draft draft;
  private final Map<String, String> variables = new HashMap<>();
  private final Set<String> hidden = new HashSet<>();
  private final List<String> arguments = new ArrayList<>();

  Options(Workload workload, Draft draft) {
    this.workload = workload;
    this.draft = draft;
    for (JsonTree source : workload.container().items("envFrom")) {
      if (source.at("configMapRef").exists()) {
        data(source.at("configMapRef"))
            .fields()
            .forEach((name, value) -> variables.put(source.text("prefix") + name, value.text()));
      } else {
        unknown("the variables of the Secret " + source.text("secretRef", "name"));
      }
    }
    for (JsonTree variable : workload.container().items("env")) {
      String name = variable.text("name");
      JsonTree entry = variable.at("valueFrom", "configMapKeyRef");
      if (entry.exists()) {
        variables.put(name, data(entry).text(entry.text("key")));
      } else if (variable.text("valueFrom", "fieldRef", "fieldPath").equals("metadata.namespace")) {
        variables.put(name, workload.owner().namespace());
      } else if (variable.at("valueFrom").exists()) {
        hidden.add(name);
      } else {
        variables.put(name, expand(variable.text("value")));
      }
    }
    Stream.of("command", "args")
        .flatMap(field -> workload.container().texts(field).stream())
        .forEach(word -> arguments.add(expand(word).replaceFirst("^--", "-")));
  }

  private JsonTree data(JsonTree reference) {
    return draft
        .cluster
        .reader()
        .configMap(workload.owner().namespace(), reference.text("name"))
        .at("data");
  }

  /** Resolves a final {@code $(NAME)}, as the kubelet does. */
  private String expand(String text) {
    int start = text.lastIndexOf("$(");
    String value =
        start >= 0 && text.endsWith(")")
            ? variables.get(text.substring(start + 2, text.length() - 1))
            : null;
    return value == null ? text : text.substring(0, start) + value;
  }

  boolean isSet(String variable) {
    return hidden.contains(variable) || !variables.getOrDefault(variable, "").isEmpty();
  }

  String variable(String name, String otherwise) {
    if (hidden.contains(name)) {
      unknown("the variable " + name);
    }
    String value = variables.getOrDefault(name, "");
    return value.isEmpty() ? otherwise : value;
  }

  String flag(String name, String otherwise) {
    String value = otherwise;
    for (int i = 0; i < arguments.size(); i++) {
      if (arguments.get(i).startsWith("-" + name + "=")) {
        value = arguments.get(i).substring(name.length() + 2);
      } else if (arguments.get(i).equals("-" + name) && i + 1 < arguments.size()) {
        value = arguments.get(i + 1);
      }
    }
    if (value.contains("$(")) {
      unknown("the flag --" + name);
      return otherwise;
    }
    return value;
  }

  /** Returns a variable, or else a flag. */
  String text(String variable, String flag, String otherwise) {
    return variable(variable, flag(flag, otherwise));
  }

  boolean isOn(String variable, String flag) {
    return isOn(variable, flag, false);
  }

  boolean isOn(String variable, String flag, boolean otherwise) {
    return isTrue(
        variable(
            variable,
            arguments.contains("-" + flag) ? "true" : flag(flag, String.valueOf(otherwise))));
  }

  static boolean isTrue(String text) {
    return text.matches("1|t|T|true|True|TRUE");
  }

  private void unknown(String what) {
    draft.risk(
        workload.owner(), "migrate cannot read " + what + ", so the values may be incomplete");
  }
}
