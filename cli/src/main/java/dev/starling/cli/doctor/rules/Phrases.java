package dev.starling.cli.doctor.rules;

import dev.starling.membership.ShellWords;
import java.util.Collection;
import java.util.stream.Collectors;

/** Parts of messages and of shell commands. */
final class Phrases {
  private static final int NAMED_MAX = 4;

  private Phrases() {}

  /** Names the first few items, and counts the rest. */
  static String some(Collection<?> items) {
    String named =
        items.stream().limit(NAMED_MAX).map(String::valueOf).collect(Collectors.joining(", "));
    return items.size() > NAMED_MAX
        ? named + " and " + (items.size() - NAMED_MAX) + " more"
        : named;
  }

  /** Returns an argument of sysctl. The name of a VLAN has a dot, and needs the slash form. */
  static String sysctl(String link, String name, int value) {
    String separator = link.contains(".") ? "/" : ".";
    return ShellWords.word(String.join(separator, "net", "ipv4", "conf", link, name) + "=" + value);
  }
}
