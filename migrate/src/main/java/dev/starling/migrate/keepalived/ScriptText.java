package dev.starling.migrate.keepalived;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a command seems to do, by its text and that of the scripts that it names.
 *
 * @param lines without comments
 * @param complete false if a script could not be read
 */
record ScriptText(List<String> lines, boolean complete) {
  private static final int FILES_MAX = 16;
  private static final Pattern PATH = Pattern.compile("(?<![\\w./:-])/[\\w./+-]++");
  private static final Pattern SCRIPT_NAME = Pattern.compile(".*\\.(sh|bash|py|pl|rb)");
  private static final Pattern SYSTEM_PROGRAM =
      Pattern.compile("(/usr)?/s?bin/.*|/etc/init\\.d/.*");
  private static final Pattern KEEPALIVED =
      Pattern.compile(
          "(?<![\\w-])(keepalived(\\.service)?|(keepalived|vrrp)\\.(pid|data|json))(?![\\w/.-])");
  private static final Pattern PROVIDER =
      Pattern.compile(
          "(?i)robot-ws|api\\.(hetzner|digitalocean|ovh|vultr|linode|scaleway)\\.|\\b(hcloud|doctl)\\b"
              + "|(floating|reserved|failover)[-_ ]?ips?[ /]|assign-ip|associate-address"
              + "|assign-private-ip|replace-route");
  private static final Pattern CONNTRACKD = Pattern.compile("\\bconntrackd\\b");
  private static final Pattern MESSAGE = Pattern.compile("(echo|logger|printf) [^;|&`(]*+");
  private static final Pattern LISTS_ADDRESSES =
      Pattern.compile(
          "\\bip( -\\w++| inet6?){0,4} a(d|dd|ddr|ddress)?\\b(?! (add|del|flush|replace))([^|;&)`>]*+)");
  private static final Pattern NEEDS_CARD =
      Pattern.compile("\\b(ifconfig|hostname -I|MASQUERADE|masquerade)\\b");
  private static final Pattern CARD_DETAIL = Pattern.compile("global|secondary|\\w/[0-9]{1,3}\\b");

  /**
   * Reads a command and its scripts.
   *
   * @param files returns the text at a path of the host, or null if it has none
   */
  static ScriptText of(List<String> argv, Function<String, @Nullable String> files) {
    List<String> lines = new ArrayList<>(List.of(String.join(" ", argv)));
    Set<String> seen = new HashSet<>();
    boolean complete = true;
    for (int i = 0; i < lines.size(); i++) {
      for (Matcher found = PATH.matcher(lines.get(i)); found.find(); ) {
        String path = found.group();
        if (!seen.add(path)) {
          continue;
        }
        boolean runs = found.start() == 0 || lines.get(i).startsWith("sh -c ", found.start() - 6);
        boolean script =
            SCRIPT_NAME.matcher(path).matches()
                || (runs && !SYSTEM_PROGRAM.matcher(path).matches());
        String text = seen.size() > FILES_MAX ? null : files.apply(path);
        if (text != null && (script || text.startsWith("#!"))) {
          text.replace("\\\n", " ")
              .lines()
              .map(line -> line.strip().replaceAll("\\s++", " "))
              .filter(line -> !line.startsWith("#"))
              .forEach(lines::add);
        } else {
          complete &= !script;
        }
      }
    }
    return new ScriptText(List.copyOf(lines), complete);
  }

  /** Whether it stops, starts or asks keepalived itself. */
  boolean usesKeepalived() {
    return runs(KEEPALIVED);
  }

  /** Whether it has a provider's API move an IP. */
  boolean callsProvider() {
    return runs(PROVIDER);
  }

  boolean usesConntrackd() {
    return runs(CONNTRACKD);
  }

  private boolean runs(Pattern command) {
    return lines.stream()
        .anyMatch(line -> command.matcher(line).find() && !MESSAGE.matcher(line).matches());
  }

  /** Whether it would miss an address that is on lo instead of one of {@code cards}. */
  boolean needsIpOn(Set<String> cards) {
    for (String line : lines) {
      Matcher list = LISTS_ADDRESSES.matcher(line);
      if (NEEDS_CARD.matcher(line).find()
          || (list.find()
              && (!list.group(4).strip().matches("(s|sh|show|l|ls|list)? ?2?")
                  || CARD_DETAIL.matcher(line).find()
                  || cards.stream().anyMatch(line::contains)))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the services and containers to which it applies one of {@code verbs}, such as stop. */
  Set<String> units(String... verbs) {
    Set<String> units = new HashSet<>();
    for (String statement : String.join(";", lines).split("[;|&>]", -1)) {
      List<String> words = words(statement).filter(word -> !word.startsWith("-")).toList();
      for (int i = 1; i < words.size(); i++) {
        if (!List.of(verbs).contains(words.get(i))) {
          continue;
        }
        if (words.get(i - 1).matches("systemctl|docker|podman|supervisorctl|monit")) {
          units.addAll(words.subList(i + 1, words.size()));
          break;
        }
        if (i > 1 && words.get(i - 2).matches("(rc-)?service|init\\.d")) {
          units.add(words.get(i - 1));
        }
      }
    }
    units.removeIf(word -> !Character.isLetter(word.charAt(0)) || word.equals("keepalived"));
    return units;
  }

  /** Whether it names one of {@code units}. */
  boolean names(Set<String> units) {
    return lines.stream().flatMap(ScriptText::words).anyMatch(units::contains);
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.replace(".service", "").split("[^\\w.@-]++")).filter(w -> !w.isEmpty());
  }
}
