package dev.starling.speaker.config.health;

import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Values;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.config.yaml.YamlNode.Items;
import dev.starling.speaker.config.yaml.YamlNode.Scalar;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads argument lists: {@code onClaim}, {@code onRelease} and a check's {@code exec}. */
public final class CommandReader {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int ARGUMENT_MAX = 4_096;
  private static final Pattern SHELL_SYNTAX = Pattern.compile("[\\s|&;<>,`]");
  private static final Pattern USER = Pattern.compile("\\w[\\w.@-]*(:\\w[\\w.@-]*)?");
  private static final Pattern VARIABLE = Pattern.compile("\\$[{(]?STARLING_[A-Z_]+[})]?");
  private static final String AS_LIST =
      "give each argument as an element, such as [/usr/bin/pgrep, -x, haproxy], or name a shell:"
          + " [/bin/sh, -c, \"...\"]";

  private final Faults faults;

  /** Creates a reader that notes its faults in {@code faults}. */
  public CommandReader(Faults faults) {
    this.faults = faults;
  }

  /** Returns the commands of a service. */
  public Hooks hooks(Section service) {
    Fields fields = new Fields(service, faults);
    if (!fields.has(HealthSettings.ON_CLAIM) && !fields.has(HealthSettings.ON_RELEASE)) {
      fields.refuseWithout(
          "onClaim or onRelease", HealthSettings.COMMAND_TIMEOUT, HealthSettings.COMMAND_USER);
      return new Hooks(null, null, TIMEOUT);
    }
    String user = user(fields, HealthSettings.COMMAND_USER);
    return new Hooks(
        program(fields, HealthSettings.ON_CLAIM, user),
        program(fields, HealthSettings.ON_RELEASE, user),
        fields.duration(HealthSettings.COMMAND_TIMEOUT, TIMEOUT));
  }

  @Nullable String user(Fields fields, Setting setting) {
    String user = fields.text(setting, "a user");
    if (user != null && !USER.matcher(user).matches()) {
      fields.refuse(setting, "is no user", "give user or user:group, by name or number");
      return null;
    }
    return user;
  }

  @Nullable Program program(Fields fields, Setting setting, @Nullable String user) {
    YamlNode node = fields.node(setting);
    if (node == null) {
      return null;
    }
    if (node instanceof Scalar line && SHELL_SYNTAX.matcher(line.text().strip()).find()) {
      fields.refuse(setting, "is a shell string, and Starling starts no shell", AS_LIST);
      return null;
    }
    List<YamlNode> items = node instanceof Scalar ? List.of(node) : fields.items(setting);
    if (items.isEmpty()) {
      return null;
    }
    int before = faults.count();
    String path = fields.path(setting);
    List<String> argv = new ArrayList<>();
    argv.add(file(items.getFirst(), node instanceof Items ? path + "[0]" : path));
    for (int i = 1; i < items.size(); i++) {
      argv.add(argument(items.get(i), path + "[" + i + "]"));
    }
    return faults.count() == before ? new Program(argv, user) : null;
  }

  private String file(YamlNode node, String path) {
    if (node instanceof Items) {
      faults.add(node, path, "is a list", "give one program; a script can run several");
      return "";
    }
    String file = new Values(faults).text(node, path, "a program", ARGUMENT_MAX);
    if (file == null) {
      return "";
    }
    if (file.contains(" -") || (!file.startsWith("/") && SHELL_SYNTAX.matcher(file).find())) {
      faults.add(node, path, node.what() + " has a program and arguments in one element", AS_LIST);
    } else if (file.indexOf('/') > 0 || file.startsWith("-")) {
      faults.add(node, path, node.what() + " is a relative path", "give the whole path");
    }
    return file;
  }

  /** An argument is taken literally: a script for a shell has dollar signs and line breaks. */
  private String argument(YamlNode node, String path) {
    if (!(node instanceof Scalar scalar)) {
      faults.add(node, path, "is " + node.what(), "put the argument in quotes");
      return "";
    }
    String text = scalar.text();
    if (scalar.plain() && text.isEmpty()) {
      faults.add(node, path, "has no value", "write \"\" for an empty argument");
    } else if (text.length() > ARGUMENT_MAX) {
      faults.add(node, path, node.what() + " is too long", "at most 4096 characters");
    } else if (text.indexOf(0) >= 0) {
      faults.add(node, path, node.what() + " has a NUL character", "remove it");
    } else if (text.startsWith("<FILL-IN-interface")) {
      faults.add(node, path, node.what() + " is a placeholder of 'starling import'", "replace it");
    } else if (VARIABLE.matcher(text).matches()) {
      String remedy = "read the variable in the program, or name a shell: [/bin/sh, -c, \"...\"]";
      faults.add(node, path, node.what() + " is a variable, which only a shell expands", remedy);
    }
    return text;
  }
}
