package dev.starling.settings.config;

import dev.starling.core.connections.balance.buckets.Balance;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the lists of ports of a service. */
final class PortsReader {
  private static final int PORT_MAX = 65_535;
  private static final String PORT_FORMS = "a port from 1 to 65535, such as 443, tcp/443 or udp/53";

  /** Docker and firewalld put the protocol last. */
  private static final Pattern PORT =
      Pattern.compile("(?:(tcp|udp)/)?([1-9][0-9]{0,4})(?:\\.0+)?(?:/(tcp|udp))?");

  private PortsReader() {}

  /** Reads {@code probePorts}; null if it is absent. */
  static @Nullable List<Integer> probePorts(Value list) {
    Set<Integer> ports = new LinkedHashSet<>();
    for (Value item : list.items()) {
      for (Balance.Port port :
          port(item, "a TCP port from 1 to 65535, such as 443", "list each port").stream()
              .limit(1)
              .toList()) {
        if (port.udp()) {
          item.refuse("is a UDP port", "give TCP ports only, because a probe is a TCP SYN");
        } else if (!ports.add(port.number())) {
          item.refuse("is given twice", "keep one of them");
        }
      }
    }
    return list.isPresent() ? List.copyOf(ports) : null;
  }

  static List<Balance.Port> balanced(Value list) {
    SortedSet<Balance.Port> ports =
        new TreeSet<>(
            Comparator.comparingInt(Balance.Port::number).thenComparing(Balance.Port::udp));
    for (Value item : list.items()) {
      List<Balance.Port> named =
          port(item, PORT_FORMS, "list each port, or leave ports out for all ports");
      if (named.stream().anyMatch(it -> ports.contains(it))) {
        item.refuse("is given twice", "keep one of them; a number alone means TCP and UDP");
      }
      ports.addAll(named);
    }
    return List.copyOf(ports);
  }

  private static List<Balance.Port> port(Value item, String forms, String forRange) {
    String word = item.word(forms);
    if (word == null) {
      return List.of();
    }
    Matcher form = PORT.matcher(word.toLowerCase(Locale.ROOT));
    int number = form.matches() ? Integer.parseInt(form.group(2)) : 0;
    if (number == 0 || number > PORT_MAX || (form.group(1) != null && form.group(3) != null)) {
      if (word.matches(".*[0-9] *(-|\\.\\.) *[0-9].*")) {
        item.refuse("is a range", forRange);
      } else {
        item.refuse("is not a TCP or UDP port", "give " + forms);
      }
      return List.of();
    }
    String protocol = form.group(1) != null ? form.group(1) : form.group(3);
    return protocol == null
        ? List.of(new Balance.Port(false, number), new Balance.Port(true, number))
        : List.of(new Balance.Port(protocol.equals("udp"), number));
  }
}
