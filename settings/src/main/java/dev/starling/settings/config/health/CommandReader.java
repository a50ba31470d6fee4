package dev.starling.settings.config.health;

import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.SettingsFeatures;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.yaml.YamlNode.Items;
import dev.starling.settings.config.yaml.YamlNode.Scalar;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads argument lists: a service's commands, and a check's {@code exec}. */
public final class CommandReader {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int ARGUMENT_MAX = 4_096;
  private static final Pattern SHELL_SYNTAX = Pattern.compile("[\\s|&;<>,`]");
  private static final Pattern USER = Pattern.compile("\\w[\\w.@-]*(:\\w[\\w.@-]*)?");
  private static final Pattern VARIABLE = Pattern.compile("\\$[{(]?STARLING_[A-Z_]+[})]?");
  private static final String AS_LIST =
      "give each argument as an element, such as [/usr/bin/pgrep, -x, haproxy], or name a shell:"
          + " [/bin/sh, -c, \"...\"]";

  private CommandReader() {}

  /** Returns the commands of a service. */
  public static Hooks hooks(Section fields) {
    List<Setting> added =
        SettingsFeatures.ALL.stream().flatMap(it -> it.commands().stream()).toList();
    List<Setting> commands =
        new ArrayList<>(
            List.of(
                HealthSettings.ON_CLAIM,
                HealthSettings.ON_RELEASE,
                HealthSettings.ON_STATE_CHANGE));
    commands.addAll(added);
    if (commands.stream().noneMatch(fields::has)) {
      fields.refuseWithout(
          Setting.alternatives(commands.stream().map(Setting::name).toList()),
          HealthSettings.COMMAND_TIMEOUT,
          HealthSettings.COMMAND_USER);
      return new Hooks(
          /* onClaim= */ null,
          /* onRelease= */ null,
          /* onStateChange= */ null,
          /* onStandbyChange= */ null,
          Collections.emptySortedMap(),
          TIMEOUT,
          webhook(fields));
    }
    String user = user(fields.get(HealthSettings.COMMAND_USER));
    return new Hooks(
        program(fields, HealthSettings.ON_CLAIM, user),
        program(fields, HealthSettings.ON_RELEASE, user),
        program(fields, HealthSettings.ON_STATE_CHANGE, user),
        program(fields, HealthSettings.ON_STANDBY_CHANGE, user),
        programs(fields, added, user),
        fields.duration(HealthSettings.COMMAND_TIMEOUT),
        webhook(fields));
  }

  private static SortedMap<String, Program> programs(
      Section fields, List<Setting> settings, @Nullable String user) {
    SortedMap<String, Program> programs = new TreeMap<>();
    for (Setting setting : settings) {
      Program program = program(fields, setting, user);
      if (program != null) {
        programs.put(setting.name(), program);
      }
    }
    return Collections.unmodifiableSortedMap(programs);
  }

  /** Returns the fence of a file, or null if it has none. */
  public static @Nullable Fence fence(Section file, boolean onHosts) {
    if (!file.has(HealthSettings.FENCE_COMMAND)) {
      file.refuseWithout("fenceCommand", HealthSettings.FENCE_TIMEOUT);
      return null;
    }
    if (!onHosts) {
      file.fault(
          HealthSettings.FENCE_COMMAND,
          "has no effect on Kubernetes, where no service has a primary",
          "remove it");
      return null;
    }
    Program program = program(file, HealthSettings.FENCE_COMMAND, null);
    Duration timeout = file.duration(HealthSettings.FENCE_TIMEOUT);
    return program == null ? null : new Fence(program, timeout);
  }

  private static Hooks.@Nullable Webhook webhook(Section fields) {
    if (!fields.has(HealthSettings.WEBHOOK_FILE)) {
      fields.refuseWithout("webhookFile", HealthSettings.WEBHOOK_CA_FILE);
      return null;
    }
    String urlFile =
        absolutePath(
            fields.get(HealthSettings.WEBHOOK_FILE),
            "write the URL into a file, and give its path from /");
    String caFile = absolutePath(fields.get(HealthSettings.WEBHOOK_CA_FILE), "give it from /");
    return urlFile == null ? null : new Hooks.Webhook(urlFile, caFile);
  }

  private static @Nullable String absolutePath(Value value, String remedy) {
    String file = value.text("a path");
    if (file != null && !file.startsWith("/")) {
      // The value may be the secret URL itself, so the fault does not quote it.
      value.fault("is no absolute path", remedy);
      return null;
    }
    return file;
  }

  static @Nullable String user(Value value) {
    String user = value.text("a user");
    if (user != null && !USER.matcher(user).matches()) {
      value.refuse("is not a valid user", "give user or user:group, by name or number");
      return null;
    }
    return user;
  }

  static @Nullable Program program(Section fields, Setting setting, @Nullable String user) {
    Value value = fields.get(setting);
    if (SHELL_SYNTAX.matcher(value.raw()).find()) {
      value.refuse("is a shell string, and Starling starts no shell", AS_LIST);
      return null;
    }
    int before = fields.faultCount();
    List<String> argv = new ArrayList<>();
    for (Value item : value.node() instanceof Scalar ? List.of(value) : value.items()) {
      argv.add(argv.isEmpty() ? file(item) : argument(item));
    }
    return value.isPresent() && fields.faultCount() == before ? new Program(argv, user) : null;
  }

  private static String file(Value value) {
    if (value.node() instanceof Items) {
      value.fault("is a list", "give one program; a script can run several");
      return "";
    }
    String file = value.text("a program", ARGUMENT_MAX);
    if (file == null) {
      return "";
    }
    if (file.contains(" -") || (!file.startsWith("/") && SHELL_SYNTAX.matcher(file).find())) {
      value.refuse("has a program and arguments in one element", AS_LIST);
    } else if (file.indexOf('/') > 0 || file.startsWith("-")) {
      value.refuse("is a relative path", "give the whole path");
    }
    return file;
  }

  /** An argument is taken literally: a script for a shell has dollar signs and line breaks. */
  private static String argument(Value value) {
    if (!(value.node() instanceof Scalar scalar)) {
      value.fault("is " + value.what(), "put the argument in quotes");
      return "";
    }
    String text = scalar.text();
    if (scalar.plain() && text.isEmpty()) {
      value.fault("has no value", "write \"\" for an empty argument");
    } else if (text.length() > ARGUMENT_MAX) {
      value.refuse("is too long", "at most 4096 characters");
    } else if (text.indexOf(0) >= 0) {
      value.refuse("has a NUL character", "remove it");
    } else if (text.startsWith("<FILL-IN-interface")) {
      value.refuse("is a placeholder of 'starling import'", "replace it");
    } else if (VARIABLE.matcher(text).matches()) {
      String remedy = "read the variable in the program, or name a shell: [/bin/sh, -c, \"...\"]";
      value.refuse("is a variable, which only a shell expands", remedy);
    }
    return text;
  }
}
