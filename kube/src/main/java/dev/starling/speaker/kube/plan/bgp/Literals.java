package dev.starling.speaker.kube.plan.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Router;
import java.math.BigDecimal;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the texts of fields, labels and annotations. Throws IllegalArgumentException. */
final class Literals {
  static final long UNSIGNED_32_MAX = 0xffff_ffffL;
  static final int UNSIGNED_16_MAX = 0xffff;

  private static final int DURATION_LENGTH_MAX = 64;
  private static final Pattern DURATION_PART =
      Pattern.compile("\\G([0-9]+\\.?[0-9]*|\\.[0-9]+)(ns|us|µs|ms|s|m|h)");
  private static final Map<String, Double> SECONDS_OF_UNIT =
      Map.of("ns", 1e-9, "us", 1e-6, "µs", 1e-6, "ms", 1e-3, "s", 1.0, "m", 60.0, "h", 3600.0);
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,10}");

  private Literals() {}

  /** Reads a duration of Go, such as {@code 1m30s}. Like MetalLB it drops a second's fraction. */
  static int seconds(String text) {
    if (text.equals("0")) {
      return 0;
    }
    BigDecimal sum = BigDecimal.ZERO;
    int end = 0;
    Matcher part = DURATION_PART.matcher(text);
    while (text.length() <= DURATION_LENGTH_MAX && part.find()) {
      BigDecimal unit = BigDecimal.valueOf(SECONDS_OF_UNIT.getOrDefault(part.group(2), 0.0));
      sum = sum.add(new BigDecimal(part.group(1)).multiply(unit));
      end = part.end();
    }
    if (end == 0 || end < text.length()) {
      throw new IllegalArgumentException(quoted(text) + " is not a duration such as 9s or 1m30s");
    }
    if (sum.compareTo(BigDecimal.valueOf(UNSIGNED_16_MAX)) > 0) {
      throw new IllegalArgumentException(text + " is longer than " + UNSIGNED_16_MAX + "s");
    }
    if (sum.signum() > 0 && sum.intValue() == 0) {
      throw new IllegalArgumentException(text + " is shorter than 1s");
    }
    return sum.intValue();
  }

  static boolean isNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  /** Reads a number from 1 to {@code max}. */
  static long positive(String text, long max) {
    long number = isNumber(text) ? Long.parseLong(text) : 0;
    if (number < 1 || number > max) {
      throw new IllegalArgumentException(quoted(text) + " is not a number from 1 to " + max);
    }
    return number;
  }

  static ServiceIp ip(String text) {
    ServiceIp ip = ServiceIp.parse(text);
    if (ip == null) {
      throw new IllegalArgumentException(quoted(text) + " is not an IP address");
    }
    return ip;
  }

  static ServiceIp routerId(String text) {
    ServiceIp id = ip(text);
    Router.checkId(id);
    return id;
  }

  /** Reads {@code internal}, {@code external} or a number. */
  static RemoteAs remoteAs(String text) {
    return switch (text) {
      case "internal" -> RemoteAs.Dynamic.INTERNAL;
      case "external" -> RemoteAs.Dynamic.EXTERNAL;
      default -> new RemoteAs.Fixed(positive(text, UNSIGNED_32_MAX));
    };
  }

  static String quoted(String text) {
    int max = DURATION_LENGTH_MAX;
    return '"' + (text.length() > max ? text.substring(0, max) + "..." : text) + '"';
  }
}
