package dev.starling.migrate.keepalived;

import dev.starling.migrate.keepalived.ImportReport.Kind;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A command of keepalived as an argument list.
 *
 * @param user {@code user} or {@code user:group}; null for root and for keepalived's default
 */
record Script(List<String> argv, @Nullable String user) {
  static final String PLACEHOLDER = Text.placeholder("command");

  private static final Pattern QUOTED = Pattern.compile("(?s)\\\\.|'[^']*+'");
  private static final Pattern ALL_QUOTED = Pattern.compile("(?s)\\\\.|'[^']*+'|\"[^\"]*+\"");
  private static final Pattern EXPANSION = Pattern.compile("`|\\$[({?A-Za-z_]");

  /** A lone {@code &} inside a word is part of a URL. */
  private static final Pattern OPERATOR =
      Pattern.compile(
          "[|;<>]|&&|\\s&|&\\s*$|^\\s*(\\(|\\{\\s|\\w+=|"
              + "(!|\\[\\[|if|for|while|case|exit|exec|cd|source|\\.|command)\\s)");

  private static final Pattern BASH = Pattern.compile("/dev/(tcp|udp)/|\\[\\[|&>|<<<|^source ");

  /** Docker's {@code --format} takes {@code {{.State}}} as it is. */
  private static final Pattern TEMPLATE =
      Pattern.compile("\\{\\{(?!\\.|json )|<%=|^[\\u2018-\\u201f]");

  private static final Pattern SIGNAL_ZERO =
      Pattern.compile("(?:/[\\w/]*/)?(killall|pkill) -0 (\\w[\\w.-]*)");

  /** The kernel cuts the name of a process to this length. */
  private static final int NAME_LENGTH = 15;

  /** Converts the first argument of a directive. Returns null, with a report, if it has none. */
  static @Nullable Script of(Directive directive, @Nullable String user, ImportReport report) {
    String line = directive.value().strip();
    List<String> words = Words.split(line);
    if (line.isEmpty()) {
      report.missing(directive, "it names no command; remove it");
      return null;
    }
    if (words == null || words.isEmpty() || TEMPLATE.matcher(line).find()) {
      report.missing(
          directive,
          Text.shown(line) + " has a template variable or a wrong quote; fill in the command");
      return new Script(List.of(PLACEHOLDER), user);
    }
    List<String> argv = argv(line, words, directive, report);
    String fault = Validator.faultOf("onClaim", Text.yaml(argv));
    if (fault != null) {
      report.missing(directive, fault + "; fill in the command");
      return new Script(List.of(PLACEHOLDER), user);
    }
    if (user != null) {
      report.changed(directive, "to run it as " + user + ", the speaker must run as root");
    } else if (!argv.getFirst().equals("pgrep") && tcpTarget(argv) == null) {
      report.add(
          Kind.CHANGED,
          directive.place(),
          "the command runs as the speaker's user, which is root with the package; set user or"
              + " commandUser if it ran as keepalived_script");
    }
    return new Script(argv, user);
  }

  private static List<String> argv(
      String line, List<String> words, Directive directive, ImportReport report) {
    Matcher signal = SIGNAL_ZERO.matcher(String.join(" ", words));
    if (signal.matches()) {
      report.changed(directive, signal.group(1) + " -0 became pgrep, which works for any user");
      String name = signal.group(2);
      return signal.group(1).equals("pkill") ? List.of("pgrep", name) : processNamed(name);
    }
    boolean shell =
        EXPANSION.matcher(QUOTED.matcher(line).replaceAll("_")).find()
            || OPERATOR.matcher(ALL_QUOTED.matcher(line).replaceAll("_")).find();
    if (!shell) {
      return words.stream().map(Words::unquoted).toList();
    }
    List<String> argv = List.of(BASH.matcher(line).find() ? "/bin/bash" : "/bin/sh", "-c", line);
    if (tcpTarget(argv) == null) {
      report.changed(
          directive,
          "it has shell syntax or a variable, so a shell runs it; keepalived 2 passes those as"
              + " plain arguments, so test the command");
    }
    return argv;
  }

  static List<String> processNamed(String name) {
    return List.of(
        "pgrep", "-x", Text.regex(name.substring(0, Math.min(name.length(), NAME_LENGTH))));
  }

  /** The {@code host:port} of bash's idiom for a TCP check, or null. */
  static @Nullable String tcpTarget(List<String> argv) {
    Matcher tcp = Pattern.compile("<\\s*/dev/tcp/([\\w.]+)/([0-9]+)").matcher(argv.getLast());
    if (!argv.getFirst().equals("/bin/bash") || !tcp.matches()) {
      return null;
    }
    String target = tcp.group(1) + ":" + tcp.group(2);
    return Validator.faultOf("checks", "{tcp: " + Text.yaml(target) + "}") == null ? target : null;
  }

  /** Reads the words {@code user [group]} of a directive. */
  static @Nullable String user(List<String> words, Directive directive, ImportReport report) {
    if (words.isEmpty()
        || List.of("root", "root").subList(0, Math.min(2, words.size())).equals(words)) {
      return null;
    }
    String user = String.join(":", words).replace("::", ":").replaceFirst(":$", "");
    if (Validator.faultOf("checks", "{exec: [a], user: " + Text.yaml(user) + "}") == null) {
      return user;
    }
    report.missing(
        directive,
        "its last words are not a user and group; put a command with arguments in quotes");
    return Text.placeholder("user");
  }

  boolean isPlaceholder() {
    return argv.getFirst().equals(PLACEHOLDER);
  }
}
