package dev.starling.settings.config;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the lists of ports of a service. */
public final class PortsReader {
  private static final int PORT_MAX = 65_535;

  /** Docker and firewalld put the protocol last. */
  private static final Pattern PORT =
      Pattern.compile("(?:(tcp|udp)/)?([1-9][0-9]{0,4})(?:\\.0+)?(?:/(tcp|udp))?");

  /** A TCP or UDP port. */
  public record Port(boolean udp, int number) {}

  private PortsReader() {}

  /** Reads {@code probePorts}; null if it is absent. */
  static @Nullable List<Integer> probePorts(Value list) {
    Set<Integer> ports = new LinkedHashSet<>();
    for (Value item : list.items()) {
      for (Port port :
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

  /**
   * Reads an element of a list. A number alone gives the TCP port and then the UDP port.
   *
   * @param forms what the user may write
   * @param forRange the remedy for a range of ports
   */
  public static List<Port> port(Value item, String forms, String forRange) {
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
        ? List.of(new Port(/* udp= */ false, number), new Port(/* udp= */ true, number))
        : List.of(new Port(protocol.equals("udp"), number));
  }
}
